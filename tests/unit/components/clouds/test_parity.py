"""The same regions as a stack file and as components have the same effect."""

import json
import re

import pytest

from scripts.components.catalog import describe_components
from tests.support.cloud_regions import CLOUDS, region
from tests.support.paths import ROOT
from tests.unit.components.guards.updates import Update
from warren.values import reveal_secrets

DIFFERENCES = {
    "A Cluster's resources speak of Kubernetes": r"^(aws|gcp|azure).* (description|displayName)$",
    "A link's source needs no way into its target": r"^(Service|NetworkPolicy) (asia in|(east|west) out) ",
    "A stack file's providers have the location": r"^(aws|gcp|azure).* (region|location|project)$",
    "Only members read each other's backups": r"asia-backup-reader|-reader\.asia|-backup policy",
    "Only a member has the page /primary": r"asia rule brokers 15682",
    "A Dns has its own name in the profile's": r"Profile names dnsConfig",
}
"""The intended differences, as patterns of what `list_effects` returns."""

ELSEWHERE = {
    "a component of its own, or an argument that takes one": (
        r"warren\.(regions|links|topology|external|dr|broker|naming|monitoring)|Topology\.vhosts|.*\.cloud"
        r"|.*Region\.(broker|storage)|.*Link\.(kind|from|to|destination)|.*Network\.existing"
    ),
    "the provider's, or an option": r"ExistingRegion\.(context|kubeconfig|protect)",
    "read from the stack's config": r"warren\.production",
    "the component's name": r"ShovelLink\.name",
    "a link with an ExternalBroker": r"Vhost\.(shovels|upstreams)",
    "only in an Estate (docs/layouts.md)": (
        r"warren\.(lab|migration)|Dr\.(shape|replicate|copies|fence|alone)|.*Naming\.record"
        r"|External\.(sasl|tls_versions|management)"
    ),
}
"""The keys of the stack file that have no argument of the same name. Arguments share all deeper models."""

CLASSES = {
    "warren": ["RabbitMQCluster"],
    "Broker": ["RabbitMQCluster"],
    "ExistingRegion": ["RabbitMQCluster"],
    "Dr": ["Failover"],
    "Topology": ["VirtualHost"],
    "Vhost": ["VirtualHost"],
    "External": ["ExternalBroker"],
    **{name: [name] for name in ("FederationLink", "ShovelLink", "Monitoring")},
    **{f"{cloud.title()}Region": [f"{cloud}.Cluster", "RabbitMQCluster"] for cloud in CLOUDS},
    **{f"{cloud.title()}Storage": [f"{cloud}.StorageClass"] for cloud in CLOUDS},
    **{f"{cloud.title()}Naming": [f"{cloud}.Dns"] for cloud in (*CLOUDS, "coredns")},
    "AwsNetwork": ["EksNetwork"],
    "AzureNetwork": ["AksNetwork"],
    "GcpNetwork": ["GkeNetwork"],
}

STACK_FILE = "from warren.components.program import build\nbuild()"
COMPONENTS = """
from importlib import import_module

read = pulumi.Config("warren").require_object
regions, naming = read("regions"), read("naming")
hosts = {
    name: import_module(f"warren.components.{one.pop('cloud')}").Cluster(name, **one)
    for name, one in regions.items()
}
dr, ca = mq.Failover.from_config(), mq.CertificateAuthority("ca")
east, west, asia = clusters = [
    mq.RabbitMQCluster(
        name, kubernetes=host, failover=None if name == "asia" else dr, authority=ca, domain="mq.test",
        backup={"to": read("backup")["to"], "queues": None if name == "asia" else ".*"},
        backup_password="a secret", **read("broker"),
    )
    for name, host in hosts.items()
]
shop = mq.VirtualHost("shop", clusters=clusters, **read("topology")["vhosts"]["shop"])
mq.FederationLink("orders", source=dr, target=asia, vhost=shop, exchanges="^orders$")
import_module(f"warren.components.{naming.pop('cloud')}").Dns("names", failover=dr, clusters=[asia], **naming)
for name, one in zip(hosts, clusters):
    mq.Monitoring(name, cluster=one)
"""
NAMING = {"azure": {"checker_ranges": ["192.0.2.0/28"]}, "gcp": {"health_check": {"interval": 30}}}
OWNERS = {"aws": ["account"], "azure": ["subscription", "tenant"], "gcp": ["project"]}


def build_config(cloud, broker=None, **more):
    naming = {key: region(cloud)[key] for key in ("cloud", *OWNERS[cloud])}
    values = {
        "domain": "mq.test",
        "regions": {
            name: region(
                cloud, network={"cidr": f"10.{number}.0.0/16"}, nodes={"spot": name == "asia"}
            )
            | ({"region": "us-east-2"} if cloud == "aws" else {})
            for number, name in enumerate(("east", "west", "asia"))
        },
        "broker": {"service": {"allowed_sources": ["198.51.100.0/24"]}, **(broker or {})},
        "dr": {
            "primary": "east",
            "standby": ["west"],
            "shape": "active-passive",
            "replicate": "queues",
        },
        "topology": {
            "vhosts": {"shop": {"exchanges": {"orders": {"type": "topic"}}, "queues": {"work": {}}}}
        },
        "links": [
            {
                "kind": "federation",
                "from": "primary",
                "to": "asia",
                "vhost": "shop",
                "exchanges": "^orders$",
            }
        ],
        "naming": naming | NAMING.get(cloud, {}),
        "monitoring": {"kind": "own"},
        "backup": {
            "to": {"managed": {"aws": "eu-north-1", "azure": "northeurope", "gcp": "europe-west1"}},
            "definitions_only": ["asia"],
        },
        **more,
    }
    return {f"warren:{key}": value for key, value in values.items()}


def list_rules(spec):
    """Yields each way that a policy opens. Links have policies of their own, which add up."""
    for side, way, key in (("ingress", "in", "from"), ("egress", "out", "to")):
        for rule in spec.get(side, ()):
            for peer in rule.get(key, [{}]):
                for port in rule.get("ports", [{}]):
                    yield f"{way} {json.dumps([peer, port, spec['podSelector']], sort_keys=True)}"


def list_effects(update):
    effects = {}
    for item in update.registered.values():
        kind, inputs = item.type.rpartition(":")[2], reveal_secrets(item.inputs)
        if item.type.startswith(CLOUDS) or kind in ("StorageClass", "CronJob", "ServiceAccount"):
            for rule in inputs.pop("securityRules", ()):
                rule.update(description="", priority=rule["priority"] // 10)
                for port in rule.pop("destinationPortRanges", ["*"]):
                    inputs[f"rule {rule['name']} {port}"] = rule
            whole = {**inputs, "protect": item.protect}
            effects |= {f"{item.type} {item.name} {key}": value for key, value in whole.items()}
        elif kind in ("Service", "NetworkPolicy", "StatefulSet", "ConfigMap"):
            metadata, spec = inputs["metadata"], inputs.get("spec", {})
            place = f"{kind} {metadata['labels']['app.kubernetes.io/instance'].rpartition('-')[2]}"
            own = f"{place} {metadata['name']}"
            if kind == "NetworkPolicy":
                effects |= {f"{place} {rule}": True for rule in list_rules(spec)}
            elif kind == "Service":
                effects |= {
                    f"{place} in {one} {metadata['name']}": True
                    for one in spec.pop("loadBalancerSourceRanges", ())
                }
                effects[own] = [metadata.get("annotations"), spec]
            elif kind == "StatefulSet":
                effects[own] = [
                    spec["template"]["spec"],
                    spec.get("volumeClaimTemplates"),
                    item.protect,
                ]
            else:
                alerts = re.findall(r'"?alert"?: "?(\w+)', "".join(inputs.get("data", {}).values()))
                effects |= {f"{place} alert {name}": True for name in alerts}
    return effects


@pytest.mark.parametrize("cloud", CLOUDS)
def test_components_differ_from_a_stack_file_only_as_intended(cloud, monkeypatch):
    monkeypatch.setenv("WARREN_BACKUP_PASSWORD", "a secret")
    config = build_config(cloud)
    updates = {text: Update().run(text, config=config) for text in (STACK_FILE, COMPONENTS)}
    file, program = map(list_effects, updates.values())
    assert "ConfigMap west alert BrokerDown" in file
    unintended = [
        f"{key}: {file.get(key)} != {program.get(key)}"
        for key in sorted({*file, *program})
        if file.get(key) != program.get(key) and not re.search("|".join(DIFFERENCES.values()), key)
    ]
    assert not unintended, "\n".join(unintended)
    config["warren:dr"] |= {"primary": "west", "standby": ["east"], "epoch": 2, "lost": ["east"]}
    assert Update(updates[COMPONENTS].outputs).run(COMPONENTS, config=config).asked == []


@pytest.mark.parametrize("program", [STACK_FILE, COMPONENTS], ids=["file", "components"])
@pytest.mark.parametrize(
    ("cloud", "change", "text"),
    [
        (
            "aws",
            {"naming": {"cloud": "coredns"}},
            "EKS creates no load balancer with both UDP and TCP",
        ),
        (
            "aws",
            {"broker": {"service": {"allowed_sources": [f"10.9.{x}.0/24" for x in range(6)]}}},
            "19 ranges need 61 rules",
        ),
        ("azure", {"broker": {"replicas": 5}}, "5 brokers need a node each"),
        ("gcp", {"broker": {"resources": {"memory": "64Gi"}}}, "write a larger machine type"),
        (
            "gcp",
            {"backup": {"to": {"managed": {"gcp": "asia-northeast1"}}}},
            "would be lost with its backups",
        ),
    ],
)
def test_both_refuse_what_the_cloud_would(program, cloud, change, text):
    program = program.partition("for one in clusters:")[0]  # no refusal is of the monitoring
    with pytest.raises(Exception, match=text):
        Update().run(program, config=build_config(cloud, **change), dry_run=True)


def test_each_key_of_the_stack_file_has_an_argument_or_a_reason():
    schema = json.loads((ROOT / "schema" / "warren.schema.json").read_text("utf-8"))
    keys = {"warren": schema["properties"]["config"], **schema["$defs"]}
    components, models = describe_components()
    offered = {name: {*model["properties"]} for name, model in models.items()}
    offered |= {one.name: {*one.objects, *one.settings["properties"]} for one in components}
    without = [
        f"{model}.{key}"
        for model, classes in CLASSES.items()
        for key in (full.removeprefix("warren:") for full in keys[model]["properties"])
        if not any(key in offered[name] for name in classes)
    ]
    assert [key for key in without if not re.fullmatch("|".join(ELSEWHERE.values()), key)] == []
