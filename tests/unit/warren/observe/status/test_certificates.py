"""`warren status` knows when each certificate of a region ends."""

import pytest

from tests.support.certificates import certificate
from tests.unit.warren.observe.status.regions import BROKERS, SECRETS, Estate, estate

__all__ = ["estate"]

KEY = "-----BEGIN PRIVATE KEY-----\nAAAA\n-----END PRIVATE KEY-----\n"


@pytest.mark.parametrize(
    ("secret", "key", "name", "remedy"),
    [
        ("rabbitmq-links", "west.east.1.crt", "link west.east.1", "warren renew"),
        ("rabbitmq-links", "external.old.client.pem", "external old", "warren:external-old.pem"),
        ("rabbitmq-links", "external.old.pem", "external old authority", "external.old.ca"),
        ("rabbitmq-tls", "tls.crt", "server", "warren renew"),
        ("rabbitmq-tls", "ca.crt", "authority", "Replace a CA"),
        ("rabbitmq-distribution", "tls.crt", "nodes", "warren renew"),
        ("rabbitmq-distribution", "ca.crt", "nodes' authority", "Replace a CA"),
        ("warren-prometheus-tls", "tls.crt", "prometheus", "warren renew"),
        ("shop-tls", "tls.crt", "applications", "Secret shop-tls"),
        ("devices", "root.pem", "clients' authority", "Secret devices"),
    ],
)
def test_a_certificate_near_its_end_degrades_the_stack(estate: Estate, secret, key, name, remedy):
    items = [{"key": "root.pem", "path": "ca.crt"}]
    volumes = [
        {"name": "applications-tls", "secret": {"secretName": "shop-tls"}},
        {"name": "client-ca", "secret": {"secretName": "devices", "items": items}},
    ]
    estate.east.objects[BROKERS]["spec"] = {"template": {"spec": {"volumes": volumes}}}
    estate.east.secret(secret, key, certificate(900) + KEY + certificate(29, 151))
    status = estate.status()
    (problem,) = status.problems
    assert problem.startswith(f"east: certificate `{name}` (CN=directory) expires on ")
    assert remedy in problem
    assert (status.verdict, status.transient_problems) == ("degraded", [])
    assert [item["name"] for item in status.to_json()["regions"]["east"]["certificates"]] == [name]


@pytest.mark.parametrize(
    ("left", "old", "is_authority", "verdict"),
    [
        (31, 149, False, "healthy"),
        (29, 61, False, "healthy"),  # cert-manager has only just begun to renew it
        (22, 68, False, "degraded"),
        (91, 3000, True, "healthy"),
        (89, 3000, True, "degraded"),
    ],
)
def test_the_notice_fits_the_certificate(estate: Estate, left, old, is_authority, verdict):
    estate.east.secret("rabbitmq-tls", "tls.crt", certificate(left, old, is_authority=is_authority))
    assert estate.status().verdict == verdict


def test_an_expired_certificate_is_named_when_no_broker_is_ready(estate: Estate):
    estate.east.be_ready(0)
    estate.east.secret("rabbitmq-distribution", "tls.crt", certificate(-1, 366))
    assert "certificate `nodes` expired on " in estate.east_found().problems[-1]


def test_an_unreadable_secret_is_not_passed_over_in_silence(estate: Estate):
    estate.east.refused[f"{SECRETS}/rabbitmq-links"] = 403
    assert estate.east_found().notes == [
        "certificates not checked: cannot read Secret rabbitmq-links (HTTP 403)"
    ]
