"""What can't work is refused with what does, and what can is deployed so that it does."""

from unittest import mock

import pytest

from tests.unit.components.guards.updates import deploy
from warren.components.settings import SettingsError, parse
from warren.components.settings.rules.unsafe import find_unsafe
from warren.values import reveal_secrets

STACK = {
    "domain": "rabbit.example.com",
    "regions": {"east": {"cloud": "existing", "context": "east"}},
    "dr": {"primary": "east"},
    "broker": {"service": {"allowed_sources": ["203.0.113.0/24"]}},
}
SCRAPE = {"prometheus.io/scrape": "true"}
BY_TLS = SCRAPE | {"prometheus.io/port": "15691", "prometheus.io/scheme": "https"}
METRICS = (
    r'port 15691, by TLS with the stack\'s CA, for namespaces with the label warren/metrics: "true"'
)
UNUSABLE = [
    (
        {"image": "registry.example.com/bitnamilegacy/rabbitmq:4.1.3-debian-12-r1"},
        "image: Bitnami's",
    ),
    ({"pods": {"annotations": SCRAPE | {"prometheus.io/port": "15692"}}}, METRICS),
    ({"pods": {"annotations": SCRAPE | {"prometheus.io/port": "15691"}}}, "nothing without TLS"),
    ({"pods": {"annotations": {"co.elastic.metrics/hosts": "${data.host}:15672"}}}, METRICS),
    ({"service": {"annotations": SCRAPE}}, r"service\.annotations.*nothing without TLS"),
]


@pytest.mark.parametrize(("broker", "refusal"), UNUSABLE)
@pytest.mark.parametrize("form", ["estate", "cluster"])
def test_setting_that_cannot_work_is_refused(form, broker, refusal):
    service = STACK["broker"]["service"] | broker.get("service", {})
    stack = STACK | {"broker": broker | {"service": service}}
    programs = {
        "estate": f"mq.Estate('mq', **{stack})",
        "cluster": f"cluster('east', on('east'), **{broker})",
    }
    with pytest.raises(SettingsError, match=refusal) as caught:
        deploy(programs[form])
    assert "1 error" in str(caught.value)


@pytest.mark.parametrize("given", [BY_TLS, SCRAPE | {"prometheus.io/port": "15020"}])
def test_scrape_by_tls_or_of_a_sidecar_is_accepted(given):
    broker = STACK["broker"] | {"pods": {"annotations": given}}
    assert not list(find_unsafe(parse(STACK | {"broker": broker})))


def test_load_balancer_of_a_rendering_provider_needs_an_advertised_address():
    listing = "warren.components.shared.kubernetes.load_balancer.list_load_balancer_addresses"
    with mock.patch(listing, return_value=[]):  # a rendered Service has no status
        with pytest.raises(SettingsError, match=r"advertise: missing.*render_yaml_to_directory"):
            deploy('mq.RabbitMQCluster("east", allowed_sources=SOURCES, opts=on("east"))')
        assert deploy('cluster("east", on("east"))').find_inputs("StatefulSet", "east")


def test_server_in_a_namespace_is_reached_on_the_port_of_its_pods():
    update = deploy("""
s3 = dict(bucket="mq-backups", endpoint="https://minio.minio.svc", namespace="minio", secret_name="login")
asia = cluster("asia", on("asia"), backup=dict(to=dict(s3=s3), queues=None), backup_password="x" * 32)
shop = mq.VirtualHost("shop", clusters=[asia], queues=dict(work={}))
old = mq.ExternalBroker("old", url="amqps://u:p@mq.old.svc:443", namespace="old")
mq.ShovelLink("out", source=asia, target=old, vhost=shop, mode="move", source_queue="work")
mimir = dict(url="https://m.mimir.svc/push", namespace="mimir")
mq.Monitoring("asia", cluster=asia, prometheus=dict(remote_write=[mimir]))
partner = dict(uri="amqps://mq.partner.svc", user="u", namespace="partner")
estate("mq", namespace="other", external=dict(partner=partner), external_passwords=dict(partner="x"))
""")
    rules = [
        rule
        for one in update.registered.values()
        if one.type.endswith(":NetworkPolicy")
        for rule in reveal_secrets(one.inputs)["spec"].get("egress", ())
    ]
    for name in ("minio", "old", "mimir", "partner"):
        selector = {"matchLabels": {"kubernetes.io/metadata.name": name}}
        assert {"to": [{"namespaceSelector": selector}]} in rules, name
