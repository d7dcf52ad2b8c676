"""A lab for each test of an own program that cuts a region off."""

import pytest

from tests.pulumi.own_stacks import Site
from warren.lab.api import Lab
from warren.lab.images import DEFAULT_RABBITMQ


@pytest.fixture
def start_site(tmp_path, own_pulumi_home):
    """Returns a function that starts regions, and returns their lab and a site with their contexts."""
    lab = Lab(tmp_path / "lab")

    def start(*regions, images=()):
        lab.up(regions, [DEFAULT_RABBITMQ, *images])
        return lab, Site(tmp_path, lab.kubeconfig)

    try:
        yield start
    finally:
        lab.down()
