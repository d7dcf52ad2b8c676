"""An image to upgrade to: the lab's own, under a second tag."""

from __future__ import annotations

import subprocess

from tests.support.series import IMAGE
from warren.lab.api import Lab
from warren.lab.image_store import ctr_command

NEW = f"{IMAGE}-next"


def tag_next_image(lab: Lab, image: str = IMAGE) -> None:
    for region in lab.state().regions:
        socket = lab.region(region).paths.containerd_socket
        command = ctr_command(socket, "images", "tag", "--force", image, f"{image}-next")
        subprocess.run(command, check=True)
