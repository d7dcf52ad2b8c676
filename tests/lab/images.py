"""An image to upgrade to: the lab's own, under a second tag."""

from __future__ import annotations

import subprocess

from warren.lab.api import Lab
from warren.lab.image_store import ctr_command

BUILT, NEW = (f"lab.local/rabbitmq:{tag}" for tag in ("4.3", "4.3-next"))


def tag_next_image(lab: Lab) -> None:
    for region in lab.state().regions:
        socket = lab.region(region).paths.containerd_socket
        subprocess.run(ctr_command(socket, "images", "tag", "--force", BUILT, NEW), check=True)
