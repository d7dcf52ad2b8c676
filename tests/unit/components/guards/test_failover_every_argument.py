"""A failover holds the undeployed change of any argument of a public class, and names what it has held."""

import re
from dataclasses import replace

import pytest

from tests.unit.components.guards.argument_rows import list_rows
from tests.unit.components.guards.updates import deploy

PEERS = {"south": {"host": "192.0.2.7", "cluster_name": "south"}}
ROLES = re.compile(r"\w+ (east|west|north)-(definitions|topology|estate|promotion)")
RULES = "ConfigMap watch-prometheus-1|PrometheusRule .*"
FOLLOWING = {
    "VirtualHost.passwords": "(Secret|Job) shop-east",
    "ShovelLink.delete_after": "(Secret|Job) link-west",  # only whether the Job awaits the link
    "Estate.passwords": r"(Secret|Job) shop-east-(definitions|topology|user-app)",
    r"Estate\..*": "Secret shop-east-estate",
    r"Monitoring\..*": RULES,
    r"coredns\.Dns\..*": "ConfigMap .*-(zone|follower)",
    r"\w+\.Dns\.failover": "(Record|RecordSet|Profile) .*",
}
"""What follows the roles, and so takes a change of these arguments along."""

UNHELD = re.compile(
    r"CertificateAuthority\.(common_name|validity|certificate)|\w+\.authority|Estate\.prefixed"
    r"|RabbitMQCluster\.(domain|namespace|cluster_domain)"
)
NO_CHANGE_TO_HOLD = re.compile(
    r"Failover\.(primary|epoch|lost|hold_changes)|RabbitMQCluster\.(failover|version|shared_namespace)"
)
"""The roles themselves, brokers that can't be members, and the accepted loss of the new primary itself."""


def write_program(row, *, has_failed_over):
    """The changed cluster is the new primary itself. Other components stand beside one."""
    change = row.change if has_failed_over else ""
    if row.component == "Failover":
        row = replace(row, before=f'primary="west", standby=["east"], {row.before}')
        roles = 'primary="east", standby=["west"], epoch=2, lost=["west"]'
        return row.write_program(change and f"dict({roles}), {change}")
    own = "east" if row.component == "RabbitMQCluster" else "north"
    roles = {"primary": "south", "standby": [own]}
    if has_failed_over:
        roles = {"primary": own, "standby": ["south"], "epoch": 2, "lost": ["south"]}
    first = (
        f"roles = mq.Failover(**{roles}, peers={PEERS})\nroot = mq.CertificateAuthority('root')\n"
    )
    member = "failover=roles, authority=root"
    if own == "east":
        return first + replace(row, before=f"{member}, {row.before}").write_program(change)
    return f"{first}cluster('north', on('north'), {member})\n{row.write_program(change)}"


def list_cases():
    for row in list_rows():
        is_invalid = row.decision.startswith("refused") and "." in row.component
        if not (row.decision == "key" or is_invalid or NO_CHANGE_TO_HOLD.fullmatch(str(row))):
            marks = [] if row.component == "RabbitMQCluster" else [pytest.mark.soak]
            yield pytest.param(row, id=str(row), marks=marks)


@pytest.mark.parametrize("row", list(list_cases()))
def test_a_failover_does_not_deploy_a_changed_argument(row):
    update = deploy(write_program(row, has_failed_over=False)).prepare_next()
    program = write_program(row, has_failed_over=True)
    if UNHELD.fullmatch(str(row)):
        with pytest.raises(Exception, match=r"deployed commit.*`warren failover`"):
            update.run(program)
        return
    changes = update.run(program).list_changes()
    assert any(re.fullmatch("Job .*-promotion", change) for change in changes)
    following = [pattern for key, pattern in FOLLOWING.items() if re.fullmatch(key, str(row))]
    new = {item.name for urn, item in update.registered.items() if urn not in update.earlier}
    only_in_state = [rf"Random\w+ {re.escape(name)}" for name in new]
    allowed = "|".join(["output .*", *following, *only_in_state])
    others = {change for change in changes if not ROLES.fullmatch(change)}
    assert {change for change in others if not re.fullmatch(allowed, change)} == set()
    is_of_options = row.decision in ("kubernetes", "Namespace") or row.change == "protect=False"
    if not (others or is_of_options or row.decision.startswith(("output", "warned"))):
        assert "Left for the next update" in update.read_summary()
