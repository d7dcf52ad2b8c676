"""The stacks of the repository that have resources in a cloud."""

from tests.support.changes import copy_with_value
from tests.support.paths import ROOT
from tests.support.stack_files import FILES, config
from warren.components.settings.models.clouds import registry
from warren.plan.comparison.description import describe_project
from warren.project.project import Project

BACKUP = {
    "to": {"managed": {"aws": "us-west-2", "azure": "northeurope", "gcp": "asia-northeast2"}},
    "image": f"restic/restic:0.18.1@sha256:{'0' * 64}",
}
"""Added to `prod`, since no example has buckets on every cloud."""

READERS = {
    "use1": "arn:aws:iam::123456789012:role/read",
    "weu": "00000000-0000-4000-8000-000000000004",
    "ane1": "read@example-messaging.iam.gserviceaccount.com",
}


def list_clouds(project):
    places = [*project.section("regions").values(), project.section("naming") or {}]
    return {place.get("cloud") for place in places}


def find_stacks(*clouds):
    """`prod` and the examples that have one of the clouds, by name."""
    configs = {name: config(name) for name in FILES}
    configs["prod"] = {**configs["prod"], "warren:backup": BACKUP}
    for name, reader in READERS.items():
        configs["prod"] = copy_with_value(
            configs["prod"], f"warren:regions.{name}.readers", [reader]
        )
    projects = {name: Project(ROOT, "warren", name, item) for name, item in configs.items()}
    return {name: item for name, item in projects.items() if list_clouds(item) & set(clouds)}


def describe_stack(project):
    """The stack as `--against` sees it."""
    return describe_project(project, "the same in all", registry.address_types())
