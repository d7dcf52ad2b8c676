"""Each setting and argument of the clouds that may be an Output works like its plain value."""

import json
from collections import Counter
from copy import deepcopy
from dataclasses import dataclass
from functools import cache, partial
from typing import get_args, get_origin

import pulumi
import pytest

from tests.support.cloud_regions import CLOUDS, CONTEXT, OPERATORS, REGIONS, region, values
from tests.support.global_names import TOPOLOGY
from tests.unit.components.clouds.existing_networks import AWS, FOUND, GCP, within
from tests.unit.components.clouds.programs import (
    NAMINGS,
    OWN_NETWORKS,
    SUBSCRIPTION,
    fail,
    import_components,
    run,
)
from warren.components import Estate
from warren.components.clouds import build_cloud, build_naming
from warren.components.clouds.dns import NamingArgs, RegionAddress
from warren.components.settings.keywords.validation import (
    ArgumentError,
    parse_arguments,
    validate_by_model,
)
from warren.components.settings.models.clouds.registry import cloud_facts
from warren.components.settings.models.naming import NamingBase
from warren.components.settings.models.region import RegionBase
from warren.components.settings.models.stack import Settings
from warren.components.settings.rules.backup import validate_storage
from warren.components.settings.validation.model import Model
from warren.components.shared.pending import AcceptsListOutput, AcceptsOutput, Pending
from warren.testing import UNKNOWN

EACH = "*"
"""In a path, each item of a list, or each value of a mapping."""

PRIVATE_API = {"authorized": [OPERATORS, "10.9.0.0/16"], "public": False}
NETWORKS = {
    "aws": {"cidr": "10.10.0.0/16", "services": "172.22.0.0/16"},
    "azure": {
        "cidr": "10.20.0.0/16",
        "services": "172.22.0.0/16",
        "pods": "172.23.0.0/16",
        "network_watcher": "watcher",
        "network_watcher_group": "watchers",
    },
    "gcp": {"cidr": "10.30.0.0/16"},
}
EGRESS = {"egress": ["192.0.2.1/32", "10.8.0.0/24"]}
GKE_RANGES = {"services_range": "services", "control_plane": "10.62.0.0/28"}
EXISTING = {
    "aws": EGRESS,
    "azure": {**EGRESS, "subnets": ["rabbitmq", "b", "c"]},
    "gcp": EGRESS | GKE_RANGES,
}
OWN = {
    "aws": {**EGRESS, "public_subnet_ids": AWS["public_subnets"]},
    "azure": EGRESS,
    "gcp": EGRESS | GKE_RANGES | {"region": "us-west1"},
}
ZONES = {"aws": {"zone_id": "Z0123"}, "azure": {"resource_group": "dns"}, "gcp": {"zone": "mq"}}
TAGS = {"tags": {"team": "shop", "owner": "ada"}}
READERS = {
    "aws": "arn:aws:iam::123456789012:role/previews",
    "azure": "00000000-0000-4000-8000-000000000009",
    "gcp": "previews@example-messaging.iam.gserviceaccount.com",
}
PREVIEWERS = {
    "aws": "arn:aws:iam::123456789012:role/branches",
    "azure": "00000000-0000-4000-8000-000000000008",
    "gcp": "branches@example-messaging.iam.gserviceaccount.com",
}
BOUNDARY = {"permissions_boundary": "arn:aws:iam::123456789012:policy/boundary"}
KEYS = {
    "aws": {"key": "arn:aws:kms:us-east-1:123456789012:key/1234"},
    "azure": {
        "key": f"/subscriptions/{SUBSCRIPTION}/resourceGroups/a/providers/Microsoft.Compute"
        "/diskEncryptionSets/b",
        "resource_group": "disks",
    },
    "gcp": {"key": "projects/a/locations/b/keyRings/c/cryptoKeys/d"},
}
LOOKUPS = deepcopy(FOUND)
LOOKUPS["gcp"]["secondaryIpRanges"].append({"rangeName": "services", "ipCidrRange": GCP["cidr"]})


@dataclass(frozen=True, eq=False)
class Sample:
    """Plain values of a model, and the function that registers their resources."""

    name: str
    model: type[Model]
    values: dict
    build: object


def parse(model, given):
    return parse_arguments("Test", "here", given, validate_by_model(model))


def build_region(model, given):
    built = build_cloud("here", CONTEXT, parse(model, given))
    # No resource of the cloud has these; the brokers' Service would.
    pulumi.ComponentResource("test:index:Service", "here", dict(built.service_annotations))


def build_zone(model, given):
    args = NamingArgs(CONTEXT, {"here": RegionAddress("192.0.2.1", "A")}, ["here"])
    build_naming("names", parse(model, given), args)


def build_component(class_, given):
    built = class_("here", **given)
    names = ("egress", "pods", "load_balancer_annotations", "name")
    outputs = {name: getattr(built, name) for name in names if hasattr(built, name)}
    pulumi.ComponentResource("test:index:User", "here", outputs)


def list_samples(cloud):
    facts, module = cloud_facts(cloud), import_components(cloud)
    owner = {x: y for x, y in REGIONS[cloud].items() if x not in ("cloud", "network")}
    readers = {"readers": [READERS[cloud]], "previewers": [PREVIEWERS[cloud]], **TAGS}
    readers |= BOUNDARY if cloud == "aws" else {}
    owner |= readers
    existing = within(cloud, {f"~{key}": value for key, value in EXISTING[cloud].items()})
    for name, given in (
        ("region", region(cloud, network=NETWORKS[cloud], api=PRIVATE_API, **readers)),
        ("region-in-network", existing),
    ):
        yield Sample(f"{cloud}-{name}", facts.region, given, partial(build_region, facts.region))
    zone = NAMINGS[cloud] | ZONES[cloud] | TAGS
    yield Sample(f"{cloud}-zone", facts.naming, zone, partial(build_zone, facts.naming))
    for name, class_, given in (
        ("cluster", module.Cluster, owner | {"network": NETWORKS[cloud]}),
        ("cluster-in-network", module.Cluster, owner | OWN_NETWORKS[cloud] | OWN[cloud]),
        ("storage-class", module.StorageClass, KEYS[cloud] | TAGS),
    ):
        yield Sample(f"{cloud}-{name}", class_._ARGUMENTS, given, partial(build_component, class_))


SAMPLES = [sample for cloud in CLOUDS for sample in list_samples(cloud)]
each_sample = pytest.mark.parametrize("sample", SAMPLES, ids=lambda sample: sample.name)


def find_annotated(annotation, path=()):
    """Yields the paths that take an Output, with their annotation; not those that all clouds share."""
    if isinstance(annotation, AcceptsOutput):
        yield path, annotation
    elif isinstance(annotation, type) and issubclass(annotation, Model):
        shared = () if path else (*RegionBase.model_fields, *NamingBase.model_fields)
        for name, field in annotation.model_fields.items():
            for part in () if name in shared else (field.annotation, *field.metadata):
                yield from find_annotated(part, (*path, name))
    else:
        inner = (*path, EACH) if get_origin(annotation) in (list, dict) else path
        for part in get_args(annotation):
            yield from find_annotated(part, inner)


def change(given, path, function):
    """Returns a copy of the values with `function` applied at a path, if they have that path."""
    if not path:
        return function(given)
    if path[0] == EACH and isinstance(given, dict):
        return {key: change(item, path[1:], function) for key, item in given.items()}
    if path[0] == EACH:
        return (
            [change(item, path[1:], function) for item in given]
            if isinstance(given, list)
            else given
        )
    if path[0] not in given:
        return given
    return {**given, path[0]: change(given[path[0]], path[1:], function)}


def list_paths(sample):
    """Returns the annotations by path that a sample has values for, whole lists before their items."""
    annotated = sorted(find_annotated(sample.model), key=lambda item: item[0])
    return {x: y for x, y in annotated if change(sample.values, x, lambda _: None) != sample.values}


def replace_by_outputs(sample, function, *, whole_lists):
    given = sample.values
    for path, annotation in list_paths(sample).items():
        # Each range of a private API is a resource on AWS.
        has_resources = sample.name == "aws-region" and path[0] == "api"
        if not isinstance(annotation, AcceptsListOutput) or (whole_lists and not has_resources):
            given = change(given, path, function)
    return given


def describe(result):
    """Returns the inputs of all resources and lookups. Names differ where they are made of a value."""
    resources = [(item.type, item.inputs) for item in result.recording.resources]
    calls = [(item.token, item.args) for item in result.calls]
    return Counter(json.dumps(item, sort_keys=True) for item in (*resources, *calls))


@cache
def describe_plain(sample):
    return describe(run(lambda: sample.build(sample.values), found=LOOKUPS))


def test_the_samples_have_every_field_that_takes_an_output():
    for model in {sample.model for sample in SAMPLES}:
        covered = {path for x in SAMPLES if x.model is model for path in list_paths(x)}
        assert covered == {path for path, _ in find_annotated(model)} != set(), model


@each_sample
@pytest.mark.parametrize("whole_lists", [False, True], ids=["items", "lists"])
def test_outputs_register_the_same_inputs_as_plain_values(sample, whole_lists):
    def program():
        sample.build(replace_by_outputs(sample, pulumi.Output.from_input, whole_lists=whole_lists))

    assert describe(run(program, found=LOOKUPS)) == describe_plain(sample)


@each_sample
@pytest.mark.parametrize("whole_lists", [False, True], ids=["items", "lists"])
def test_a_preview_of_unknown_values_has_every_resource_and_no_dummy(
    sample, whole_lists, monkeypatch
):
    dummies, create = set(), Pending.__new__
    monkeypatch.setattr(
        Pending, "__new__", lambda cls, text, *more: dummies.add(text) or create(cls, text, *more)
    )

    def program():
        unknown = pulumi.Output.from_input(pulumi.UNKNOWN)
        sample.build(replace_by_outputs(sample, lambda _: unknown, whole_lists=whole_lists))

    result = run(program, preview=True, found=LOOKUPS)
    text = json.dumps([*describe(result), *result.recording.by_urn()])
    assert UNKNOWN in text
    assert dummies
    assert [item for item in dummies if item in text] == []
    planned = Counter(item.type for item in result.recording.resources)
    types = Counter(json.loads(item)[0] for item in describe_plain(sample).elements())
    assert planned == {x: y for x, y in types.items() if ":get" not in x and ":list" not in x}


@each_sample
def test_a_wrong_value_of_an_output_is_refused_by_its_path(sample):
    for path, annotation in list_paths(sample).items():
        for wrong in ("not valid!", 5):
            value = [wrong] * 3 if isinstance(annotation, AcceptsListOutput) else wrong
            try:
                parse(sample.model, change(sample.values, path, lambda _, x=value: x))
            except ArgumentError:
                break

        def program(path=path, value=value):
            # A private API on AWS takes no Output of a whole list.
            given = change(sample.values, ("api", "public"), lambda _: True)
            parse(sample.model, change(given, path, lambda _: pulumi.Output.from_input(value)))

        assert f"  {'.'.join(path).removesuffix('.*')}" in fail(program).error, path


def test_a_wrong_value_of_an_output_reaches_no_resource():
    def program():
        given = region("aws", network={"cidr": pulumi.Output.from_input("8.8.0.0/16")})
        build_region(cloud_facts("aws").region, given)

    result = fail(program)
    assert "network.cidr: '8.8.0.0/16' is not a private range" in result.error
    assert result.recording.find("Vpc") == []


def test_one_output_for_the_ranges_of_a_private_eks_api_is_refused():
    def program():
        api = {"authorized": pulumi.Output.from_input([OPERATORS]), "public": False}
        parse(cloud_facts("aws").region, region("aws", api=api))

    assert "api.authorized: is one Output" in fail(program).error


@pytest.mark.parametrize(
    ("cloud", "key", "place"),
    [
        ("aws", "account", "us-west-2"),
        ("azure", "tenant", "eastus"),
        ("gcp", "project", "us-west1"),
    ],
)
def test_a_managed_bucket_is_not_named_after_a_dummy(cloud, key, place):
    backup = {"to": {"managed": {cloud: place}}, "image": f"restic/restic:1@sha256:{'0' * 64}"}

    def validate(given):
        settings = Settings.model_validate(given)
        return settings, validate_storage(settings)

    def program():
        here = region(cloud, **{key: pulumi.Output.from_input(REGIONS[cloud][key])})
        parse_arguments("Estate", "mq", values({"here": here}, backup=backup), validate)

    assert "backup.to.managed: the name of the bucket is derived from" in fail(program).error


def test_the_brokers_of_an_estate_get_the_values_of_its_regions_outputs():
    """Network policies, load balancers and DNS read a region's ranges too."""
    samples = {sample.name: sample for sample in SAMPLES}
    chosen = {"aws": "aws-region-in-network", "azure": "azure-region", "gcp": "gcp-region"}

    def run_estate(function):
        def program():
            regions = {
                name: replace_by_outputs(samples[sample], function, whole_lists=True)
                for name, sample in chosen.items()
            }
            stack = values(regions, topology=TOPOLOGY)
            stack["dr"]["shape"] = "active-passive"
            naming = replace_by_outputs(samples["azure-zone"], function, whole_lists=True)
            Estate("mq", **stack, naming=naming)

        return describe(run(program, found=LOOKUPS))

    with_outputs, plain = run_estate(pulumi.Output.from_input), run_estate(lambda value: value)
    assert [item[:2000] for item in with_outputs - plain] == []
