"""Two regions whose backup buckets are managed by the stack."""

from functools import cache

from tests.support.cloud_regions import CONTEXT, region, values
from tests.support.recorder import record
from warren.components.backup import create_buckets
from warren.components.clouds import build_cloud
from warren.components.settings import parse

PLACES = {"aws": "eu-north-1", "azure": "northeurope", "gcp": "europe-west1"}
MANAGED = {"managed": PLACES}
OTHER_ACCOUNT = {
    "aws": {"account": "210987654321", "region": "us-west-2"},
    "azure": {"subscription": "00000000-0000-4000-8000-000000000009", "location": "uksouth"},
    "gcp": {"project": "other-messaging", "project_number": "112233445566", "region": "us-east1"},
}


def parse_pair(cloud, **managed):
    there = region(cloud, network={"cidr": "10.90.0.0/16"}, **OTHER_ACCOUNT[cloud])
    backup = {"to": {"managed": PLACES | managed}, "queues": None}
    return parse(values({"here": region(cloud), "there": there}, backup=backup))


@cache
def register_pair(cloud):
    """Returns the cloud resources of two regions in two accounts."""
    settings = parse_pair(cloud)

    def program():
        clouds = {name: build_cloud(name, CONTEXT, spec) for name, spec in settings.regions.items()}
        create_buckets(CONTEXT, settings, clouds)

    return record(program)
