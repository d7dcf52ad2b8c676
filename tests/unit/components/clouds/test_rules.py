"""What the clouds refuse, told from the settings alone: each row was accepted once, and failed in the
middle of an `up`."""

import pytest

from tests.support.cloud_regions import errors, region, values
from tests.support.global_names import NAMING, TOPOLOGY
from warren.components.settings import parse
from warren.components.settings.models.clouds.aws.rules import RULES_QUOTA, max_source_ranges
from warren.components.settings.validation.open_ranges import is_public

TOKYO, NOBODY = "asia-northeast1", "00000000-0000-4000-8000-000000000003"
ROLE = "arn:aws:iam::123456789012:role/deploy"
REFUSED = [
    # Machines and disks.
    ("gcp", "nodes.machine_type", "n4-standard-4", "storage.type: n4-standard-4 supports Hyperd"),
    ("gcp", "nodes.machine_type", "c4-standard-8", "storage.type: c4-standard-8 supports Hyperd"),
    ("gcp", "nodes.machine_type", "c4a-standard-8", "write hyperdisk-balanced"),
    ("gcp", "storage.type", "hyperdisk-balanced", "storage.type: n2-standard-4 does not support"),
    ("azure", "nodes.machine_type", "Standard_D4ps_v5", "nodes.machine_type: Standard_D4ps"),
    ("azure", "nodes.machine_type", "Standard_D4_v5", "does not support Premium disks"),
    ("azure", "nodes.machine_type", "Standard_E8d_v5", "write Standard_E8ds_v5"),
    ("azure", "nodes.system_machine_type", "Standard_D2s_v5", "has 2 vCPUs"),
    ("azure", "nodes.system_machine_type", "Standard_D4ps_v5", "nodes.system_machine_type"),
    ("aws", "storage", {"iops": 3000, "throughput": 2000}, "storage.throughput: gp3 allows"),
    ("aws", "storage.iops", 16000, "storage.iops: gp3 allows 500"),
    ("aws", "storage", {"type": "io2", "iops": 30000}, "storage.iops: io2 allows 1000"),
    ("aws", "nodes.machine_type", "m7i.999xlarge", "AWS has no machine type"),
    ("gcp", "nodes.machine_type", "n2-standard-777", "Google Cloud has no machine type"),
    # Places.
    ("aws", "zones", ["use1-az1", "use1-az2", "use1-az2"], "zones[2]: use1-az2 is listed twice"),
    (
        "aws",
        "zones",
        ["use1-az1", "use1-az2", "euw1-az1"],
        "zones[2]: euw1-az1 is not in us-east-1",
    ),
    ("aws", "zones", ["use1-az1", "use1-az2", "use1-az3"], "zones[2]: EKS does not support"),
    ("aws", "zones", ["us-east-1a", "us-east-1b", "us-east-1c"], "write zone IDs such as use1-az1"),
    ("gcp", "zones", [f"{TOKYO}-a"] * 3, f"zones[1]: {TOKYO}-a is listed twice"),
    ("gcp", "zones", [f"{TOKYO}-a", f"{TOKYO}-b", "us-east1-b"], f"us-east1-b is not in {TOKYO}"),
    # Identities.
    ("aws", "admins", [ROLE] * 2, "admins[1]: "),
    ("azure", "admin_groups", [NOBODY] * 2, "admin_groups[1]: "),
    # Ranges.
    ("azure", "network.services", "172.30.0.0/16", "services: AKS reserves 172.30.0.0/16"),
    ("azure", "network.pods", "172.31.0.0/17", "network.pods: AKS reserves 172.31.0.0/16"),
    ("azure", "network.cidr", "172.30.0.0/18", "network.cidr: AKS reserves 172.30.0.0/16"),
    ("azure", "network.services", "10.99.0.0/30", "network.services: "),
    ("aws", "network.services", "100.64.0.0/16", "network.services: not a range that EKS accepts"),
    ("aws", "network.services", "10.99.0.0/30", "network.services: "),
    ("aws", "network.cidr", "127.0.0.0/16", "network.cidr: '127.0.0.0/16' is not a private"),
    ("aws", "network.cidr", "169.254.0.0/16", "is not a private range"),
    ("gcp", "network.cidr", "240.0.0.0/16", "is not a private range"),
    ("azure", "network.services", "192.0.2.0/24", "is not a private range"),
    ("gcp", "api.authorized", ["0.0.0.0/8", "1.0.0.0/8"], "api.authorized: together these ranges"),
    # Versions, logs.
    ("aws", "kubernetes", "9.99", "kubernetes: EKS does not support 9.99"),
    ("aws", "kubernetes", "1.20", "kubernetes: EKS does not support 1.20"),
    ("azure", "kubernetes", "1.34", "kubernetes: AKS does not support 1.34"),
    ("azure", "kubernetes", "1.34", "or remove the key: an existing cluster keeps its version"),
    ("azure", "log_retention_days", 731, "log_retention_days: a Log Analytics workspace"),
    ("azure", "log_retention_days", 7, "log_retention_days: a Log Analytics workspace"),
    # YAML made another number of it, which is never the answer.
    ("aws", "account", 1402433619, "account: put quotes around it"),
    ("gcp", "project_number", 998877665544, "project_number: put quotes around it"),
]


def changed(cloud, path, value):
    key, _, inner = path.partition(".")
    return values({"here": region(cloud, **{key: {inner: value} if inner else value})})


@pytest.mark.parametrize(
    ("cloud", "path", "value", "message"), REFUSED, ids=[f"{x[0]}-{x[3][:40]}" for x in REFUSED]
)
def test_invalid_region_settings_are_refused(cloud, path, value, message):
    text = errors(changed(cloud, path, value))
    assert "warren:regions.here." in text
    assert message in text
    assert not isinstance(value, int) or "quotes" not in message or str(value) not in text


@pytest.mark.parametrize(
    ("cloud", "path", "value"),
    [
        ("gcp", "nodes.machine_type", "c3-standard-8"),
        ("azure", "nodes.machine_type", "Standard_E8ds_v5"),
        ("azure", "nodes.system_machine_type", "Standard_D8s_v5"),
        ("azure", "network.services", "172.29.0.0/16"),
        ("aws", "storage", {"iops": 8000, "throughput": 2000}),
        ("aws", "storage.iops", 10000),
        ("aws", "zones", ["use1-az4", "use1-az5", "use1-az6"]),
        ("aws", "network.cidr", "100.64.0.0/16"),
        ("aws", "nodes.machine_type", "m7g.xlarge"),
        ("aws", "kubernetes", "1.36"),
        ("aws", "log_retention_days", 731),
        ("azure", "log_retention_days", 30),
        ("azure", "login", "devicecode"),
        ("azure", "upgrade_channel", "stable"),
    ],
)
def test_valid_region_settings_are_accepted(cloud, path, value):
    stack = changed(cloud, path, value)
    stack["broker"]["storage"] = "20Gi"
    assert parse(stack).regions["here"].cloud == cloud


@pytest.mark.parametrize("machine", ["n4-standard-4", "c3-standard-8"])
def test_newer_gcp_machines_accept_hyperdisk(machine: str) -> None:
    stack = changed("gcp", "nodes.machine_type", machine)
    stack["regions"]["here"]["storage"] = {"type": "hyperdisk-balanced"}
    assert parse(stack)


def test_unquoted_account_error_does_not_echo_the_number() -> None:
    text = errors(values({"here": region("aws")}, naming={"cloud": "aws", "account": 1402433619}))
    assert "warren:naming.account: put quotes around it" in text
    assert "1402433619" not in text


@pytest.mark.parametrize(
    ("ranges", "open_"),
    [
        (["0.0.0.0/0"], True),
        (["0.0.0.0/1", "128.0.0.0/1"], True),
        (["0.0.0.0/2", "64.0.0.0/2", "128.0.0.0/1"], True),
        (["128.0.0.0/1"], True),
        (["::/1", "8000::/1"], True),
        (["2000::/3"], True),
        (["2400::/12", "2600::/12", "2a00::/12"], True),
        (["2600::/12"], False),
        (["2a00::/16", "fd00::/8"], False),
        (["10.0.0.0/8", "172.16.0.0/12", "198.51.100.0/24"], False),
        (["2001:db8::/32"], False),
        ([], False),
    ],
)
def test_ranges_that_cover_the_internet_count_as_public(ranges, open_):
    assert is_public(ranges) is open_


def test_two_half_ranges_are_refused_as_public() -> None:
    halves = {"allowed_sources": ["0.0.0.0/1", "128.0.0.0/1"]}
    text = errors(values({"here": region("aws")}, broker={"service": halves}))
    assert "broker.service.allowed_sources: together these ranges are open to the public" in text
    page = {"host": "mq.test.example", "tls_secret": "page", **halves}
    text = errors(values({"here": region("aws", management=page)}))
    assert "management.allowed_sources: together these ranges open the management UI" in text


@pytest.mark.parametrize(
    ("cloud", "name"), [("aws", "amqp"), ("aws", "amqp-2"), ("gcp", "amqp"), ("azure", "mq")]
)
def test_global_name_may_not_collide_with_a_region_name(cloud: str, name: str) -> None:
    third = region("gcp", network={"cidr": "10.77.0.0/16"})
    regions = {"one": region("gcp"), name: region("azure"), "three": third}
    naming = {**NAMING[cloud], **({"record": "mq"} if cloud == "azure" else {})}
    text = errors(values(regions, naming=naming))
    assert "naming.record: " in text
    assert f"'{name}'" in text


def _sources(count):
    return {"service": {"allowed_sources": [f"198.51.{n}.0/24" for n in range(count)]}}


def _fenced(sources=15, **network):
    cidr = {"cidr": "10.99.0.0/16"}
    return values(
        {"here": region("aws"), "there": region("azure", network=cidr | network)},  # leaves by 3
        broker=_sources(sources),
        topology=TOPOLOGY,
        dr={"primary": "here", "standby": ["there"], "shape": "active-passive", "fence": True},
    )


def test_health_check_without_an_endpoint_is_refused() -> None:
    naming = {**NAMING["aws"], "health_check": {"kind": "https"}}
    text = errors(values({"here": region("aws")}, naming=naming))
    assert "naming.health_check.kind: https asks a region for its role" in text
    assert "or write tcp" in text
    elsewhere = {**_fenced(1), "naming": NAMING["aws"]}
    elsewhere["regions"]["there"]["advertise"] = {"host": "192.0.2.1", "primary_port": 30682}
    text = errors(elsewhere)
    assert "naming.health_check.port: the health checks use 15682 for every region" in text
    assert "'there' has /primary on 30682" in text


@pytest.mark.parametrize(
    ("quota", "ports", "fit"),
    [(60, 1, 28), (61, 1, 28), (120, 1, 58), (4, 1, 0), (1, 1, 0), (60, 2, 18), (64, 2, 20)],
)
def test_source_range_capacity_follows_the_security_group_quota(
    quota: int, ports: int, fit: int
) -> None:
    assert max_source_ranges(quota, ports) == fit


def test_more_ranges_than_the_nodes_security_group_has_rules_for() -> None:
    assert RULES_QUOTA == 60
    assert parse(values({"here": region("aws")}, broker=_sources(28)))
    text = errors(values({"here": region("aws")}, broker=_sources(29)))
    assert "regions.here.broker.service.allowed_sources: 29 ranges need 62 rules" in text
    assert "60" in text
    assert "network.security_group_rules" in text
    raised = region("aws", network={"security_group_rules": 100})
    assert parse(values({"here": raised}, broker=_sources(29)))
    text = errors(values({"here": region("aws")}, broker=_sources(22), naming=NAMING["aws"]))
    assert "29 ranges" in text, "7 of Route 53's checkers count too"
    assert parse(values({"here": region("gcp")}, broker=_sources(60)))


def test_linked_regions_count_against_the_security_group_quota() -> None:
    stack = values(
        {"here": region("aws"), "there": region("gcp", network={"nat_addresses": 8})},
        broker=_sources(21),
        topology=TOPOLOGY,
        links=[{"from": "here", "to": "there", "vhost": "v", "exchanges": "e"}],
    )
    assert "29 ranges" in errors(stack)


def test_fenced_region_counts_two_ports_per_source_range() -> None:
    assert parse(_fenced())
    text = errors(_fenced(16))
    assert "regions.here.broker.service.allowed_sources: 19 ranges need 61 rules" in text


def test_fenced_azure_region_must_open_the_primary_port() -> None:
    text = errors(_fenced(public_ports=[5671]))
    assert "regions.there.network.public_ports: " in text
    assert "add 15682" in text
