"""The policies judge the Ingress that the component makes of a stack's settings."""

import pytest

from tests.support.recorder import record
from tests.support.stack_files import read_sample
from warren import policies
from warren.components.rabbitmq.broker.ingress import ManagementIngress, ManagementIngressArgs
from warren.components.rabbitmq.broker.names import BrokerNames
from warren.components.settings import parse

INGRESS = "kubernetes:networking.k8s.io/v1:Ingress"


@pytest.mark.parametrize(
    ("keys", "violated"),
    [
        ({}, ["sources-enforced"]),
        ({"sources_enforced_by": "own"}, []),
        ({"ingress_class": "nginx", "controller_namespace": "ingress-nginx"}, []),
        ({"ingress_class": "internal", "controller_namespace": "ingress-nginx"}, []),
        ({"ingress_class": "internal", "sources_enforced_by": "ingress-nginx"}, []),
    ],
)
def test_an_ingress_of_a_controller_that_ignores_the_ranges_is_a_violation(keys, violated):
    values = read_sample("traefik-ingress")
    values["regions"]["east"]["management"] |= keys
    settings = parse(values).regions["east"].management
    labels = {"app.kubernetes.io/component": "broker"}
    args = ManagementIngressArgs(BrokerNames("rabbitmq", "rabbitmq"), labels, settings)
    ingress = record(lambda: ManagementIngress("east", args)).find_one(INGRESS)
    resource = policies.RegisteredResource("urn", INGRESS, "east", inputs=ingress.inputs)
    found = policies.find_violations([resource], False)
    assert [item.rule for item in found if item.level == "mandatory"] == violated
