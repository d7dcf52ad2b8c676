"""Puts the stand-in clouds on a site's PATH."""

import contextlib
import os
import shutil
import tempfile
from pathlib import Path
from typing import NamedTuple

from tests.pulumi.clouds import clock
from tests.pulumi.clouds.api import CloudApi
from tests.pulumi.clouds.logins import Logins
from tests.pulumi.clouds.provider import serve_providers
from warren.lab.apiserver import PORT
from warren.lab.network import run_command


class Clouds(NamedTuple):
    api: CloudApi
    logins: Logins


@contextlib.contextmanager
def start_clouds(lab, site):
    directory = Path(tempfile.mkdtemp(prefix="clouds-", dir=site.directory))
    clouds = Clouds(CloudApi(lab), Logins(directory))
    for name in lab.state().regions:
        clouds.logins.admit_to(lab.region(name))
        _forward_https_port(lab.state().place(name))
    site.environment["PATH"] = f"{directory}{os.pathsep}{site.environment['PATH']}"
    shutil.copy(clock.__file__, directory / "sitecustomize.py")
    site.environment["PYTHONPATH"] = str(directory)
    # With this variable, Pulumi would take the real providers.
    site.environment.pop("PULUMI_IGNORE_AMBIENT_PLUGINS", None)
    with serve_providers(clouds.api, directory):
        yield clouds


def _forward_https_port(place):
    """Lets a region's API server answer at port 443, as those of the clouds do."""
    rules = f"""table ip cloud {{
        chain api {{
            type nat hook prerouting priority dstnat
            ip daddr {place.node_ip} tcp dport 443 dnat to {place.node_ip}:{PORT}
        }}
    }}"""
    run_command("nft", rules, namespace=place.namespace_name)
