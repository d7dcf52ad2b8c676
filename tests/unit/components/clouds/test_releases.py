"""A region that an earlier release made, planned by this one from the same stack file: nothing of it is
replaced or gone, and no default that has moved since changes it.

`releases/` holds what those releases registered for the regions of `regions.py`; `release.py` adds another.
The access entries of EKS have the names that the update by 0.11.0 gives them.
"""

import json

import pytest

from tests.support.cloud_regions import CLOUDS
from tests.unit.components.clouds.plans import plan
from tests.unit.components.clouds.release import FOLDER
from warren.plan.comparison.cloud_replacement import cloud_replacement_paths
from warren.plan.comparison.ignore_changes import apply_ignore_changes
from warren.plan.differences import diff
from warren.plan.replacement import replacement_paths

ASKED_FOR = ("kubernetesVersion", "orchestratorVersion", "version", "vmSize", "machineType")
"""Properties that people decide on: which Kubernetes runs, and on which machines."""


@pytest.mark.parametrize("cloud", CLOUDS)
@pytest.mark.parametrize("file", sorted(FOLDER.glob("*.json")), ids=lambda file: file.stem)
def test_region_of_an_earlier_release_is_not_replaced(file, cloud):
    now, there = plan(cloud, True).by_urn(), json.loads(file.read_text("utf-8"))[cloud]
    assert len(there) > 10
    now |= {
        f"{urn.rpartition('::')[0]}::{name}": item
        for urn, item in now.items()
        for name in item.aliases
    }
    assert [item["urn"] for item in there if item["urn"] not in now] == [], "gone"
    for item in there:
        new = now[item["urn"]]
        for change in diff(
            item["inputs"], apply_ignore_changes(item["inputs"], new.inputs, new.ignored)
        ):
            assert not replacement_paths(new.type, [change]), (item["urn"], change)
            assert not cloud_replacement_paths(new.type, [change.path]), (item["urn"], change)
            assert change.path.rsplit(".", 1)[-1] not in ASKED_FOR, (item["urn"], change)
