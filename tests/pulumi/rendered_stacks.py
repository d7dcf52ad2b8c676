"""Stacks of the real engine whose Kubernetes providers write files, and need no cluster."""

import json
import os
import re
import subprocess
import sys

import yaml

from tests.pulumi.failures import shorten_output
from tests.support.refactorings import PRELUDE


class Stack:
    """A stack with its state in the project's directory."""

    def __init__(self, directory):
        self.directory, self.name = directory, "dev"

    def pulumi(self, *arguments, fails=False, **variables) -> str:
        environment = {
            "PULUMI_BACKEND_URL": f"file://{self.directory}",
            "PULUMI_CONFIG_PASSPHRASE": "of the test",
            "PULUMI_SKIP_UPDATE_CHECK": "true",
        }
        done = subprocess.run(
            ["pulumi", *arguments, "--non-interactive", "--stack", self.name],
            cwd=self.directory,
            env={**os.environ, **environment, **variables},
            capture_output=True,
            text=True,
            check=False,
        )
        assert bool(done.returncode) == fails, shorten_output(done.stdout + done.stderr)
        return done.stdout + done.stderr if fails else done.stdout

    def create(self):
        runtime = {"name": "python", "options": {"virtualenv": sys.prefix}}
        project = {"name": "shop", "runtime": runtime}
        (self.directory / "Pulumi.yaml").write_text(yaml.safe_dump(project))
        self.pulumi("stack", "init")

    def up(self, program, **more) -> str:
        """Updates without a preview, which would stop what the update itself does not."""
        (self.directory / "__main__.py").write_text(PRELUDE + program)
        return self.pulumi("up", "--yes", "--skip-preview", **more)

    def read_state(self) -> list[dict]:
        exported = json.loads(self.pulumi("stack", "export", "--show-secrets"))
        return exported["deployment"].get("resources", [])

    def list_objects(self) -> list[str]:
        """Returns all that the providers have made, with keys and passwords, and without URNs."""
        made = (one for one in self.read_state() if re.match("kubernetes|tls|random", one["type"]))
        return sorted(json.dumps([one["id"], one["outputs"]], sort_keys=True) for one in made)
