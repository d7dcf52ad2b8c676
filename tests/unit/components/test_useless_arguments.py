"""Arguments that would be accepted, and not do what they say."""

import pytest

import warren.components as mq
from tests.unit.components.guards.updates import deploy
from warren.components import coredns
from warren.components.settings import SettingsError
from warren.testing import run_program

CLUSTER = 'east = mq.RabbitMQCluster("east", allowed_sources=["10.0.0.0/8"], **{})\n'.format
ISSUER = {"issuer": {"name": "letsencrypt"}}


@pytest.mark.parametrize(
    ("more", "warning"),
    [
        ({}, "no public CA signs a name under rabbitmq.internal"),
        ({"domain": "mq.example.com"}, "does not verify `global-uri`"),
    ],
)
def test_a_certificate_that_applications_cannot_verify_gets_a_warning(more, warning):
    assert warning in str(deploy(CLUSTER({"certificate": ISSUER, **more})).warnings)


@pytest.mark.parametrize(
    ("project", "name"), [("shop_", "names"), ("shop", "My names"), ("shop", "x" * 60)]
)
def test_a_name_that_makes_an_invalid_label_is_refused(project, name):
    def program():
        east = mq.RabbitMQCluster("east", allowed_sources=["10.0.0.0/8"], domain="mq.example.com")
        coredns.Dns(name, clusters=[east])

    with pytest.raises(SettingsError, match="Kubernetes label"):
        run_program(program, project=project)
