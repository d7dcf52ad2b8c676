"""The regions have the rabbitmq.conf and plugins that a stack deploys. The plain broker is stock."""

import contextlib

import pytest

from tests.brokers.broker import PLUGINS
from tests.brokers.cluster import Cluster
from tests.brokers.deployed.configuration import add_stock_tls, deploy_configuration
from tests.brokers.links.certificates import Authority
from tests.brokers.regions import run_regions
from warren.components.settings.models.broker.broker import Broker

SETTINGS = {"replicas": 1, "plugins": [f"rabbitmq_{name}" for name in PLUGINS]}


def deploy_region(region):
    """Leaves out the connection limits of 0, which only an agent would lift."""
    settings = Broker.model_validate(SETTINGS)
    plugins = ["warren_replication"]
    deploy_configuration(region, settings, Authority(), "localhost", own_plugins=plugins)


@pytest.fixture(scope="package")
def shared_pair(tmp_path_factory):
    directory = tmp_path_factory.mktemp("pair")
    with run_regions(directory, prepare=deploy_region, east=1, west=1) as regions:
        yield regions


@pytest.fixture(scope="package")
def plain(tmp_path_factory):
    directory = tmp_path_factory.mktemp("plain")
    with contextlib.closing(Cluster("plain", directory, plain=True)) as cluster:
        add_stock_tls(cluster, Authority(), "localhost")
        cluster.start()
        cluster.wait_until_started()
        yield cluster
