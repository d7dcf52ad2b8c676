"""Runs the programs of this folder."""

import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from tests.support.environments import INSTALL_SECONDS, tool_environment
from tests.support.patience import PATIENCE

GREETING = "Hello World!"
_HERE = Path(__file__).parent
_WITH_HOSTS = ("unshare", "--mount", "sh", "-ec", 'mount --bind "$0" /etc/hosts; exec "$@"')


def build_client_command(client):
    """Skips the test if the client needs a package that this machine lacks."""
    match client:
        case "php-amqplib":
            if not (shutil.which("php") and Path("/usr/share/php/PhpAmqpLib").exists()):
                pytest.skip("skipped: needs Debian's php-cli and php-amqplib")
            return ["php", _HERE / "hello.php"]
        case "amqp-tools":
            if not shutil.which("amqp-publish"):
                pytest.skip("skipped: needs Debian's amqp-tools")
            return ["sh", _HERE / "hello.sh"]
        case "node-amqp":
            return [
                "env",
                f"NODE_PATH={install_node_package('amqp', '0.2.7')}",
                "node",
                _HERE / "hello.js",
            ]
        case _:
            return [tool_environment("clients") / "bin/python", _HERE / "hello.py", client]


def run_tutorial(client, uri, ca_file, queue, hosts_file=None):
    """Returns what the client has received. Only that client resolves names by `hosts_file`."""
    command = [*build_client_command(client), uri, ca_file, queue]
    if hosts_file:
        command = [*_WITH_HOSTS, hosts_file, *command]
    done = subprocess.run(command, capture_output=True, text=True, timeout=PATIENCE, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout.strip()


def install_node_package(name, version):
    """Returns a folder for NODE_PATH."""
    if not shutil.which("npm"):
        pytest.skip("skipped: needs npm on PATH")
    home = Path(sys.prefix) / f"node-{name}"
    if not (home / "node_modules" / name).exists():
        command = [
            "npm",
            "install",
            "--silent",
            "--ignore-scripts",
            "--prefix",
            home,
            f"{name}@{version}",
        ]
        subprocess.run(command, check=True, timeout=INSTALL_SECONDS)
    return home / "node_modules"
