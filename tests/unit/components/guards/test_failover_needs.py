"""A failover holds nothing that the new primary needs to serve, and hands out only logins that work."""

import json
from dataclasses import replace
from datetime import UTC, datetime, timedelta

import pytest

from tests.support.certificates import certificate
from tests.unit.components.guards.failovers import (
    CONSUMER,
    FIRST,
    LOST,
    ROLES,
    write_program,
    write_secret,
)
from tests.unit.components.guards.updates import deploy
from warren.components.state.unfinished import Unfinished
from warren.components.topology.passwords import hash_password
from warren.values import reveal_secrets

EXPORT = '\npulumi.export("all", shop.user_credentials)'


def assert_login_works(update, secret, document="shop-west"):
    definitions = update.read_document(document)
    (user,) = (one for one in definitions["users"] if one["name"] == secret["username"])
    assert user["password_hash"] == hash_password(user["name"], secret["password"])
    permitted = [(one["user"], one["vhost"]) for one in definitions["permissions"]]
    assert (user["name"], secret["virtual-host"]) in permitted


@pytest.mark.parametrize(
    "edit",
    [
        {"vhost": {"vhost": "other"}},
        {"vhost": {"users": {"worker": CONSUMER, "other": CONSUMER}}},
        {"certificate": {"secret_name": "own", "names": ["mq.example.org"]}},
        {"configuration": {"heartbeat": 20}, "plugins": ["rabbitmq_mqtt"]},
    ],
    ids=["vhost", "user", "certificate", "endpoints"],
)
def test_an_undeployed_edit_rewrites_neither_an_applications_secret_nor_an_output(edit):
    more = write_secret() + EXPORT
    expected = deploy(write_program(FIRST, more), write_program(LOST, more))
    failover = deploy(write_program(FIRST, more), write_program(LOST, more, **edit))
    assert {name for name in failover.list_differences(expected) if "Random" not in name} == set()
    assert failover.exported["all"] == expected.exported["all"]
    assert "Secret login" not in failover.list_changes()


def test_a_login_that_the_program_asks_for_is_created_without_the_other_changes():
    vhost = {
        "vhost": "renamed",
        "queues": {"new": {}},
        "users": {"other": CONSUMER, "idle": CONSUMER},
    }
    program = write_program(LOST, write_secret("other"), vhost)
    failover = deploy(write_program(FIRST, write_secret()), program)
    assert_login_works(failover, failover.find_inputs("Secret", "login")["stringData"])
    document = failover.read_document("shop-west")
    assert [user["name"] for user in document["users"]] == ["worker", "other"]
    assert [queue["name"] for queue in document["queues"]] == ["work"]
    assert "Job shop-west" in failover.list_changes()


@pytest.mark.parametrize("is_asked", [True, False])
def test_a_new_vhost_is_created_only_if_the_program_asks_for_a_login_there(is_asked):
    billing = {"queues": {"invoices": {}}, "users": {"clerk": CONSUMER}}
    more = f'billing = mq.VirtualHost("billing", clusters=[east, west], **{billing})'
    more += write_secret("clerk", "billing") if is_asked else write_secret()
    failover = deploy(write_program(FIRST, write_secret()), write_program(LOST, more))
    assert ("Job billing-west" in failover.list_changes()) == is_asked
    secret = failover.find_inputs("Secret", "login")["stringData"]
    assert_login_works(failover, secret, "billing-west" if is_asked else "shop-west")


def write_billing(*users):
    billing = {"queues": {"invoices": {}}, "users": dict.fromkeys(users, CONSUMER)}
    return f'billing = mq.VirtualHost("billing", clusters=[east, west], **{billing})'


@pytest.mark.parametrize("deployed", [write_billing("clerk"), ""], ids=["deployed", "new"])
def test_a_user_that_moves_to_another_vhost_keeps_one_owner_and_its_password(deployed):
    first = deploy(write_program(FIRST, deployed + write_secret()))
    more = write_billing("clerk", "worker") + write_secret("worker", "billing")
    failover = first.prepare_next().run(write_program(LOST, more, {"users": {}}))
    shop, billing = (failover.read_document(f"{name}-west") for name in ("shop", "billing"))
    assert [user["name"] for user in shop["users"]] == ["worker"]
    assert [user["name"] for user in billing["users"]] == ["clerk"]
    assert ("worker", "billing") in [(one["user"], one["vhost"]) for one in billing["permissions"]]
    secret = failover.find_inputs("Secret", "login")["stringData"]
    assert shop["users"][0]["password_hash"] == hash_password("worker", secret["password"])
    assert "which this failover holds" not in str(failover.warnings)


def test_a_moved_users_password_that_the_brokers_lack_is_warned_of():
    first = write_program(FIRST, "", {"passwords": {"worker": "a password of the caller's own"}})
    more = write_billing("worker") + write_secret("worker", "billing")
    failover = deploy(first, write_program(LOST, more, {"users": {}}))
    assert "a login for worker, which this failover holds" in str(failover.warnings)


def test_a_login_that_an_apply_asks_for_is_created_before_it_is_handed_out():
    late = """
login = shop.credentials("worker", west).apply(lambda _: shop.credentials("other", west))
kubernetes.core.v1.Secret("login", string_data=login, opts=west.resource_options())
"""
    vhost = {"queues": {"new": {}}, "users": dict.fromkeys(["worker", "other", "idle"], CONSUMER)}
    program = write_program(LOST, late, vhost)
    failover = deploy(write_program(FIRST, write_secret()), program)
    secret = failover.find_inputs("Secret", "login")["stringData"]
    assert_login_works(failover, secret, "shop-west-other")
    document = failover.read_document("shop-west-other")
    assert document["owner"] == failover.read_document("shop-west")["owner"]
    assert [user["name"] for user in document["users"]] == ["worker", "other"]
    assert [queue["name"] for queue in document["queues"]] == ["work"]
    order = [f"{one.type.rpartition(':')[2]} {one.name}" for one in failover.registered.values()]
    assert order.index("Job shop-west") < order.index("Job shop-west-other")
    assert order.index("Job shop-west-other") < order.index("Secret login")
    following = failover.prepare_next().run(program)
    assert_login_works(following, secret)
    assert not [urn for urn in following.registered if urn.endswith("::shop-west-other")]


def test_indexing_the_credentials_by_an_undeployed_user_warns_and_does_not_fail():
    more = 'pulumi.export("one", shop.user_credentials["west"]["other"]["username"])'
    program = write_program(LOST, more, {"users": {"other": CONSUMER}})
    failover = deploy(write_program(FIRST), program)
    assert "has opened" in failover.read_summary()
    assert "a login for other, which this failover holds" in str(failover.warnings)


def test_an_estates_secrets_and_outputs_name_no_undeployed_vhost_or_user():
    def write_estate(roles, *vhosts):
        topology = {
            "vhosts": {name: {"queues": {"work": {}}} for name in vhosts},
            "users": {f"of-{name}": CONSUMER | {"vhosts": list(vhosts)} for name in vhosts},
        }
        dr = roles | {"shape": "active-passive", "replicate": "queues"}
        return f"""
shop = mq.Estate(
    "shop", domain="mq.example.com", providers=dict(east=provider("east"), west=provider("west")),
    regions=dict(east=dict(cloud="existing"), west=dict(cloud="existing")),
    broker=dict(service=dict(allowed_sources=SOURCES)), dr={dr}, topology={topology},
)
pulumi.export("all", [shop.passwords, shop.exports()])"""

    expected = deploy(write_estate(FIRST, "shop"), write_estate(LOST, "shop"))
    failover = deploy(write_estate(FIRST, "shop"), write_estate(LOST, "billing", "shop"))
    assert {name for name in failover.list_differences(expected) if "Random" not in name} == set()
    assert failover.exported["all"] == expected.exported["all"]


def read_synchronous(update):
    parameters = update.read_document("west-definitions")["global_parameters"]
    (text,) = (one["value"] for one in parameters if one["name"] == "warren_replication")
    return json.loads(text)["synchronous"]


def select_synchronous(choice, pattern):
    queues = [{"vhost": "shop", "queues": pattern}]
    return {"synchronous": {"without_standby": choice, "queues": queues}}


@pytest.mark.parametrize("edit", [select_synchronous("continue", "^"), {}], ids=["continue", "off"])
def test_the_remedy_for_synchronous_queues_is_not_held(edit):
    first = write_program(FIRST | select_synchronous("refuse", "^work$"))
    before = read_synchronous(deploy(first))
    assert read_synchronous(deploy(first, write_program(LOST | edit))) == before | {
        "without_standby": "continue"
    }


def test_a_failover_does_not_begin_to_refuse_publishes():
    first = write_program(FIRST | select_synchronous("continue", "^work$"))
    failover = deploy(first, write_program(LOST | select_synchronous("refuse", "^work$")))
    assert read_synchronous(failover)["without_standby"] == "continue"


LINKED = """
asia = cluster("asia", on("asia"), authority=ca)
far = mq.VirtualHost("far", clusters=[east, west, asia], exchanges={"orders": {"type": "fanout"}})
mq.FederationLink("out", source=dr, target=asia, vhost=far, exchanges="^orders$")
"""


@pytest.mark.parametrize(("days", "is_renewed"), [(-1, True), (2, True), (20, False)])
def test_certificates_that_end_are_renewed_and_nothing_else_in_their_secrets(days, is_renewed):
    update = deploy(write_program(FIRST, LINKED)).prepare_next()
    end = (datetime.now(UTC) + timedelta(days=days)).isoformat()
    update.before = {
        urn: outputs | {"validityEndTime": end} if "LocallySignedCert::" in urn else outputs
        for urn, outputs in update.before.items()
    }
    update.renewed = "a renewed certificate"
    update.run(write_program(LOST, LINKED, cookie_generation=2))
    secrets = {
        f"Secret {name}-{kind}" for name in ("west", "asia") for kind in ("tls", "distribution")
    }
    secrets |= {"Secret west-links", "SecretPatch out.west-key", "SecretPatch out.east-key"}
    others = deploy(write_program(FIRST, LINKED), write_program(LOST, LINKED)).list_changes()
    assert update.list_changes() == others | (secrets if is_renewed else set())
    assert (
        update.find_inputs("Secret", "west-tls")["stringData"]["tls.crt"] == update.renewed
    ) == is_renewed


PARTNER = """
partner = mq.ExternalBroker("partner", uri="amqps://mq.example.org", user="u", password="p", ca={ca!r})
mq.ShovelLink("partner", source=partner, target=dr, vhost=shop, mode="move", source_queue="work")
"""


@pytest.mark.parametrize("is_retry", [False, True])
def test_a_renewal_sends_the_other_links_deployed_files_again(monkeypatch, is_retry):
    """Pulumi ignores nothing in a patch that it replaces together with the Secret."""
    deployed, edited = (PARTNER.format(ca=certificate(days)) + LINKED for days in (400, 500))
    update = deploy(write_program(FIRST, deployed)).prepare_next()
    (urn,) = (one for one in update.before if one.endswith(":SecretPatch::partner-west-key"))
    if is_retry:  # the first try has renewed the certificates, and deleted the patch
        create = Unfinished.__init__
        monkeypatch.setattr(
            Unfinished, "__init__", lambda self, *_, **__: create(self, {urn}, {urn})
        )
    else:
        update.renewed, ended = "a renewed certificate", {"validityEndTime": "2020-01-01T00:00:00Z"}
        update.before = {
            name: outputs | ended if "LocallySignedCert::" in name else outputs
            for name, outputs in update.before.items()
        }
    patch = update.run(write_program(LOST, edited)).registered[urn]
    assert not patch.ignore_changes
    assert reveal_secrets(patch.inputs) == reveal_secrets(update.earlier[urn].inputs)


def test_the_warning_of_held_changes_names_the_way_around_the_hold():
    failover = deploy(write_program(FIRST), write_program(LOST, replicas=5))
    assert "hold_changes=False" in str(failover.warnings)


def test_an_outdated_primary_gets_its_definitions_and_nothing_goes_to_an_undeployed_cluster():
    vhost = {"queues": {"work": {}, "new": {}}}
    away = write_program(FIRST | {"lost": ["west"]}, "", vhost)
    failover = deploy(write_program(FIRST), away, write_program(LOST, LINKED, vhost))
    assert "Job shop-west" in failover.list_changes()
    assert [
        one.name for one in failover.registered.values() if one.provider.endswith("::asia")
    ] == []
    assert not [change for change in failover.list_changes() if " out." in change]


def test_the_hold_ends_when_the_command_has_finished_a_failed_update():
    rotated = {"password_generations": {"worker": 2}}
    failed = (
        deploy(write_program(FIRST))
        .prepare_next(failing=("west-promotion",))
        .run(write_program(LOST))
    )
    assert (
        "Secret shop-west"
        not in failed.prepare_next().run(write_program(LOST, "", rotated)).list_changes()
    )
    opened = failed.prepare_next().run(write_program(LOST | {"opened_epoch": 2}, "", rotated))
    assert "RandomPassword shop-worker" in opened.list_changes()


def test_the_hold_ends_when_the_promotion_has_ended_before_the_definitions():
    failover = deploy(write_program(FIRST), write_program(LOST))
    interrupted = failover.prepare_next()
    urn = next(urn for urn in failover.outputs if urn.endswith("Secret::west-definitions"))
    interrupted.before = failover.outputs | {urn: failover.before[urn]}
    interrupted.earlier[urn] = replace(failover.earlier[urn])
    assert "StatefulSet west" in interrupted.run(write_program(LOST, replicas=5)).list_changes()


@pytest.mark.parametrize("kind", ["own", "operator"])
def test_alerts_follow_a_failover_unless_they_would_watch_an_undeployed_queue(kind):
    more = f'mq.Monitoring("watch", cluster=west, kind="{kind}")'
    assert (
        len(deploy(write_program(FIRST, more), write_program(LOST, more)).list_changes() - ROLES)
        == 1
    )
    edited = write_program(LOST, more, {"queues": {"work": {}, "new": {}}})
    assert deploy(write_program(FIRST, more), edited).list_changes() == ROLES
