"""Bare brokers that the tests share. Each test has names of its own."""

from __future__ import annotations

import contextlib
import re

import pytest

from tests.brokers.cluster import Cluster
from tests.brokers.regions import run_regions
from tests.erlang.toolchain import unavailable_reason
from tests.support.stream_client import Stream

_DELETE_QUEUES = """
[catch rabbit_amqqueue:delete(Queue, false, false, <<"test">>) || Queue <- rabbit_amqqueue:list(<<"/">>)], ok
"""


@pytest.fixture(scope="session", autouse=True)
def _require_root():
    if unavailable_reason():
        pytest.skip("skipped: bare brokers run in a root file system, which needs root on Linux")


@pytest.fixture(scope="session")
def shared_pair(tmp_path_factory):
    with run_regions(tmp_path_factory.mktemp("pair"), east=1, west=1) as regions:
        yield regions


@pytest.fixture
def pair(shared_pair):
    """Two regions of one broker. Either may be primary, and the test's queues are deleted after it."""
    yield shared_pair
    for region in shared_pair.all:
        shared_pair.restart(region)
        shared_pair.configure(region)
    shared_pair.heal()
    for region in (shared_pair.primary, shared_pair.standby):
        region.evaluate(_DELETE_QUEUES)


@pytest.fixture
def log(request) -> Stream:
    """A stream with the test's name, so that what is on its way when a test ends reaches no other."""
    return Stream(re.sub(r"\W", "_", request.node.name)[-50:])


@pytest.fixture(scope="session")
def plain(tmp_path_factory):
    """One broker without the plugin."""
    with contextlib.closing(
        Cluster("plain", tmp_path_factory.mktemp("plain"), plain=True)
    ) as cluster:
        cluster.start()
        cluster.wait_until_started()
        yield cluster
