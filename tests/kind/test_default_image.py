"""The image that users get by default runs warren's plugin and agent. The lab can't pull that image.

`WARREN_KIND` names a kubeconfig with the contexts `east` and `west`, whose clusters have load balancers.
"""

import os
from pathlib import Path

import pytest

from tests.pulumi.own_stacks import Site
from tests.pulumi.readme_program import deploy_and_switch_over

pytestmark = pytest.mark.engine


@pytest.mark.skipif("WARREN_KIND" not in os.environ, reason="WARREN_KIND names no kubeconfig")
def test_the_default_image_replicates_messages_and_switches_over(tmp_path):
    site = Site(tmp_path, Path(os.environ["WARREN_KIND"]))
    deploy_and_switch_over(site, image=None, image_pull_policy=None)
    images = site.kubectl("west", "get", "statefulset/rabbitmq", "-o", "jsonpath={..image}")
    assert {image.partition(":")[0] for image in images.split()} == {"rabbitmq"}
