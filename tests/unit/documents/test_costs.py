"""Each cloud sample states the monthly cost that follows from its settings and the prices in the docs."""

import re

import pytest
import yaml

from tests.support.pages import CLOUD_TITLES, read_section
from tests.support.paths import ROOT
from warren.components.settings import parse
from warren.components.settings.values import parse_quantity
from warren.setup.new_project.files import read_sample_stack

FILES = [
    file
    for file in (ROOT / "Pulumi.prod.yaml", *sorted(ROOT.glob("examples/*/Pulumi.*.yaml")))
    if re.search(r"^ +cloud: (aws|azure|gcp)$", file.read_text("utf-8"), re.MULTILINE)
]
SECTION = read_section("docs/clouds.md", "Costs")
PRICES = {
    place: [int(price) for price in re.findall(r"\$(\d+)", cells)]
    for places, cells in re.findall(r"^\| [A-Z][\w ]+ (`.*?`) \|(.*)", SECTION, re.MULTILINE)
    for place in re.findall(r"`(.*?)`", places)
}
"""For each place: the fixed costs, a node, 100 GiB, and the traffic between its zones."""

WITHIN_A_CLOUD, BETWEEN_CLOUDS = map(
    int, re.search(r"\$(\d+)\s+within\s+a\s+cloud,\s+or\s+\$(\d+)", SECTION).groups()
)
MACHINES = ("m7i.xlarge", "Standard_D4s_v5", "n2-standard-4")


def compute_costs(settings):
    idle = traffic = 0
    for region in settings.regions.values():
        fixed, node, volume, zones = PRICES[region.cloud_location()]
        machine, per_zone = region.node_type_and_count()
        assert machine in MACHINES
        nodes = 3 * per_zone + (region.cloud == "azure")
        gib = region.broker.replicas * parse_quantity(region.broker.storage) / 2**30
        idle += fixed + nodes * node + volume * gib / 100
        traffic += zones
    primary = settings.regions[settings.dr.primary]
    for name in settings.dr.standby:
        traffic += (
            WITHIN_A_CLOUD if settings.regions[name].cloud == primary.cloud else BETWEEN_CLOUDS
        )
    return [f"${round(cost / 50) * 50:,}" for cost in (idle, idle + traffic)]


def check_stated_costs(text, name):
    """Returns the two costs, once the stack file is seen to state them."""
    config = yaml.safe_load(text)["config"]
    own = {key.removeprefix("warren:"): x for key, x in config.items() if key.startswith("warren:")}
    idle, busy = compute_costs(parse(own, name))
    assert (
        f"# About {idle} a month idle, and {busy} at 1,000 messages a second (prices of 2025"
        in text
    )
    return idle, busy


@pytest.mark.parametrize("file", FILES, ids=lambda file: file.stem)
def test_sample_states_its_monthly_cost(file):
    name = file.stem.removeprefix("Pulumi.")
    idle, busy = check_stated_costs(file.read_text("utf-8"), name)
    assert f"| `{name}` | {idle} | {busy} |" in SECTION


@pytest.mark.parametrize("stack", ["dev", "prod"])
@pytest.mark.parametrize("cloud", CLOUD_TITLES)
def test_new_projects_stack_states_its_monthly_cost(cloud, stack):
    check_stated_costs(read_sample_stack(cloud, stack), stack)
