"""Replaces passwords, the Erlang cookie and certificates, by raising their generations in the stack file."""

from __future__ import annotations

import hashlib
from collections.abc import Sequence
from functools import partial

from warren.brokers.brokers import Brokers
from warren.brokers.cluster_state import broker_names
from warren.brokers.refusal import refuse_if_any
from warren.clients.stack.region import ADMIN, LiveRegion, read_secret
from warren.errors import WarrenError
from warren.maintain.stack import MaintainedStack, broker_key
from warren.project.procedure import Procedure
from warren.project.stack_edit import Edits, Key
from warren.project.suggestions import suggest_command
from warren.recover.promotion.actions import fetch_role

_COOKIE = ".erlang.cookie"


def plan_password_rotation(stack: MaintainedStack, users: Sequence[str]) -> Procedure:
    """Plans new passwords for these users; by default for all generated ones but that of admin.

    Raises:
        WarrenError: A user is unknown, or warren does not generate its password.
    """
    topology = stack.read_settings().topology
    generated = [name for name, user in topology.users.items() if user.password == "generated"]  # noqa: S105
    names = sorted({*users} or {*generated, "monitoring"})
    edits: Edits = {
        ("topology", "password_generations", name): topology.password_generations.get(name, 1) + 1
        for name in names
    }
    stack.read_settings(edits)
    procedure = Procedure()
    procedure.add(
        f"deploy new passwords of {', '.join(names)} to all regions",
        partial(stack.edit_and_deploy, edits),
    )
    procedure.notes += [
        "The update closes the users' connections. Applications need the new password to connect again: "
        f"from their Secret, or `{suggest_command('warren client --user NAME')}`."
    ]
    if ADMIN in names:
        procedure.notes.append(
            "Brokers read the password of admin at their start: they restart one by one."
        )
    return procedure


def plan_certificate_rotation(stack: MaintainedStack, regions: Sequence[str]) -> Procedure:
    """Plans new keys and certificates for the servers, nodes and links of regions; by default of all.

    A region hears no other one until its brokers have mounted the new keys of its links. So the voters of an
    automatic failover take turns.

    Raises:
        WarrenError: One of the regions is a primary that needs a lease.
    """
    names, procedure = stack.select_regions(regions), Procedure()
    if stack.read_settings().dr.automatic is None:
        _add_certificate_steps(stack, procedure, names)
    else:
        _refuse_lease_holder(stack, names)
        for name in names:
            if procedure.steps:
                procedure.add("wait until all links run", stack.deployment.wait_until_healthy)
            _add_certificate_steps(stack, procedure, [name])
    procedure.notes += [
        "Links reconnect, and their messages wait meanwhile. Their old certificates are refused.",
        "The CAs stay: clients need no change, and trust old server certificates until those expire.",
    ]
    return procedure


def _refuse_lease_holder(stack: MaintainedStack, names: Sequence[str]) -> None:
    # After an automatic promotion the stack file is behind.
    role = fetch_role(LiveRegion(stack.outputs, names[0], stack.directory))
    primary = stack.outputs.primary if role is None else role.primary
    if primary in names:
        raise WarrenError(
            f"Cannot rotate the certificates of {primary}: it is primary, and would lose its lease while "
            "its links reconnect (dr.automatic).",
            f"Name the other regions by --region. For {primary}, first run "
            f"`{suggest_command('warren switchover --to REGION')}`. Nothing was changed.",
        )


def _add_certificate_steps(
    stack: MaintainedStack, procedure: Procedure, names: Sequence[str]
) -> None:
    settings = stack.read_settings()
    edits: dict[Key, int] = {}
    for name in names:
        edits["tls", "server_generations", name] = settings.tls.server_generations.get(name, 1) + 1
        if any(link.to == name for link in settings.links):
            edits["tls", "link_generations", name] = settings.tls.link_generations.get(name, 1) + 1
    stack.read_settings(edits)
    procedure.add(
        f"deploy new keys and certificates of {', '.join(names)}",
        partial(stack.edit_and_deploy, edits),
    )
    for name in names:
        procedure.add(
            f"{name}: load them into the running brokers",
            partial(_reload_certificates, stack.connect_brokers(name)),
        )


def _reload_certificates(brokers: Brokers) -> None:
    brokers.wait_while_pending(
        lambda: [
            f"{broker} has not mounted the new Secret {name} yet"
            for name in ("rabbitmq-tls", "rabbitmq-distribution")
            for broker in _list_brokers_with_stale_file(brokers, name, f"/etc/{name}", "tls.crt")
        ]
    )
    for broker in brokers.list_ready():
        brokers.call_function(broker, "secrets", "reload_certificates")


def plan_cookie_rotation(stack: MaintainedStack, regions: Sequence[str]) -> Procedure:
    """Plans a new Erlang cookie for regions; by default for all.

    Raises:
        WarrenError: A broker is down, and not for an interrupted rotation.
    """
    names, procedure = stack.select_regions(regions), Procedure()
    for brokers in map(stack.connect_brokers, names):
        if not list_brokers_with_old_cookie(brokers):
            everyone = broker_names(brokers.fetch_replica_count())
            troubles = brokers.wait_for_settled_state().describe_unreliable_brokers(everyone)
            refuse_if_any(f"rotate the cookie of {brokers.region}", troubles)
    declared = stack.read_settings().regions
    edits: Edits = {
        broker_key(name, "cookie_generation"): declared[name].broker.cookie_generation + 1
        for name in names
    }
    stack.read_settings(edits)
    procedure.add(
        f"deploy a new cookie to the running brokers of {', '.join(names)}",
        partial(stack.edit_and_deploy, edits),
    )
    procedure.notes.append(
        f"Connected Erlang nodes stay; after a leak, run `{suggest_command('warren restart')}` afterwards."
    )
    return procedure


def list_brokers_with_old_cookie(brokers: Brokers) -> list[str]:
    """Ready brokers whose cookie is not that of the Secret. A broker that restarts can't join them."""
    return _list_brokers_with_stale_file(brokers, "rabbitmq-cookie", "$HOME", _COOKIE)


def _list_brokers_with_stale_file(
    brokers: Brokers, name: str, directory: str, key: str
) -> list[str]:
    """Ready brokers whose file differs from the entry of a Secret."""
    digest = hashlib.sha256(
        read_secret(brokers.cluster, brokers.namespace, name, key).encode()
    ).hexdigest()
    return [
        broker
        for broker in brokers.list_ready()
        if not brokers.run_command(broker, "sh", "-c", f'sha256sum "{directory}/{key}"').startswith(
            digest
        )
    ]
