"""The commands of examples/laptop/README.md in a newcomer's shell, with the lab in place of kind."""

import os
import re
import shlex
import shutil
import subprocess
import sys
import textwrap
from pathlib import Path

import pytest
import yaml

from tests.pulumi import lab_defaults
from tests.pulumi.conftest import ROOT, needs_pulumi, needs_root
from tests.pulumi.failures import shorten_output
from tests.pulumi.own_labs import start_site  # noqa: F401
from tests.pulumi.own_stacks import await_replicated
from warren.lab.parts import fetch_kubernetes

pytestmark = [pytest.mark.engine, needs_pulumi, needs_root]

PAGE = (ROOT / "examples/laptop/README.md").read_text("utf-8")
# The person who answers Pulumi's questions, on a machine without the internet.
PULUMI = """export PULUMI_SKIP_UPDATE_CHECK=true PULUMI_DISABLE_AUTOMATIC_PLUGIN_ACQUISITION=true
case "$1 $2" in "up " | "stack rm") set -- "$@" --yes ;; esac
exec {} "$@"
"""
# Pulumi ignores HOME. In the shell's own mount namespace, its folder is a new one with the user's plugins.
OWN_LOGIN = """mkdir -p ~root/.pulumi/plugins
mount --bind ~root/.pulumi/plugins ~/.pulumi/plugins
mount --rbind ~/.pulumi ~root/.pulumi
"""


class Shell:
    """A shell that has only PATH, HOME and KUBECONFIG, and what its commands have exported."""

    def __init__(self, home, directory, kubeconfig):
        self._directory, self._programs = directory, home / "bin"
        self._programs.mkdir()
        (home / "exported").touch()
        folders = (self._programs, Path(sys.prefix, "bin"), os.environ["PATH"])
        self._environment = {
            "PATH": os.pathsep.join(map(str, folders)),
            "HOME": str(home),
            "KUBECONFIG": str(kubeconfig),
        }

    def add_program(self, name, script):
        (self._programs / name).write_text(f"#!/bin/sh\n{script}\n")
        (self._programs / name).chmod(0o755)

    def run(self, commands):
        script = f"{OWN_LOGIN}. ~/exported\n{commands}\nexport -p > ~/exported"
        done = subprocess.run(
            ["unshare", "--mount", "bash", "-ec", script],
            cwd=self._directory,
            env=self._environment,
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            check=False,
        )
        print(f"$ {commands}\n{shorten_output(done.stdout + done.stderr)}", flush=True)
        assert done.returncode == 0
        return done.stdout


def copy_example(checkout):
    """Returns the example's folder, whose program takes the lab's image."""
    directory = shutil.copytree(ROOT / "examples", checkout / "examples") / "laptop"
    image = {key: lab_defaults.BROKER[key] for key in ("image", "image_pull_policy")}
    edit_program(directory, "replicas=1,", f"replicas=1, **{image},")
    return directory


def edit_program(directory, old, new):
    text = (directory / "__main__.py").read_text("utf-8")
    assert old in text
    (directory / "__main__.py").write_text(text.replace(old, new))


def open_shell(home, directory, lab):
    (home / ".pulumi/plugins").mkdir(parents=True)
    config = yaml.safe_load(lab.kubeconfig.read_text())
    for context in config["contexts"]:
        context["name"] = context["name"].replace("lab-", "kind-")
    (home / "kubeconfig").write_text(yaml.safe_dump(config))
    shell = Shell(home, directory, home / "kubeconfig")
    shell.add_program("pulumi", PULUMI.format(shlex.quote(shutil.which("pulumi"))))
    shell.add_program(
        "kubectl", f'exec {shlex.quote(str(fetch_kubernetes(print) / "kubectl"))} "$@"'
    )
    shell.add_program("kind", "")
    cut = f"python -m warren.lab cut east --state-dir {shlex.quote(str(lab.kubeconfig.parent))}"
    shell.add_program("docker", f'[ "$*" = "pause east-control-plane" ] && exec {cut}')
    return shell


def test_messages_sent_to_a_node_port_survive_a_failover(start_site, tmp_path):  # noqa: F811
    blocks = map(textwrap.dedent, re.findall(r"(?:^    .*\n)+", PAGE, re.M))
    deploy, publish, fail_over, delete = blocks
    lab, _ = start_site("east", "west")
    directory = copy_example(tmp_path / "checkout")
    shell = open_shell(tmp_path / "newcomer", directory, lab)

    shell.run(deploy)
    assert "HEALTHY" in shell.run(publish)
    await_replicated(lambda: shell.run("warren status --json"), 10)

    # As on a colleague's machine: warren is installed elsewhere, and the folder is a fresh clone.
    packages = shutil.copytree(ROOT / "warren", tmp_path / "python3.13/warren").parent
    shutil.rmtree(directory / ".warren")
    elsewhere = f"PYTHONPATH={shlex.quote(str(packages))}"
    assert str(packages) in shell.run(f"{elsewhere} python -c 'import warren; print(warren)'")
    drift = shell.run(f"{elsewhere} pulumi preview --refresh --expect-no-changes || echo DRIFT")

    (roles,) = re.findall(r"`(mq\.Failover\(.*?\))`", PAGE)
    edit_program(directory, 'mq.Failover(primary="east", standby=["west"], epoch=1)', roles)
    consumed = re.findall(r"^\S+ message (\d+)$", shell.run(fail_over), re.M)
    assert set(consumed) == {str(number) for number in range(1, 11)}

    shell.run(delete)
    assert "DRIFT" not in drift
