"""The programs that warren ships for the clouds. Only their stack files are fitted to the lab."""

import contextlib
import json
import os
import shutil
import sys
from dataclasses import dataclass
from pathlib import Path

import yaml

from tests.pulumi.clouds import partner
from tests.pulumi.lab_defaults import BROKER, SERVER
from tests.pulumi.own_stacks import EXAMPLES, OwnStack
from tests.support.paths import ROOT

READERS = {
    "aws": ("warren-read", "warren-readers"),
    "azure-native": ("reader", "00000000-0000-4000-8000-000000000004"),
    "gcp": ("warren-read@example-messaging.iam.gserviceaccount.com", None),
}
"""The user and the group of the search for drift in each cloud's cluster, by the shipped stack files."""
PREVIEWERS = {
    "aws": ("warren-preview", "warren-previewers"),
    "azure-native": ("previewer", "00000000-0000-4000-8000-000000000005"),
    "gcp": ("warren-preview@example-messaging.iam.gserviceaccount.com", None),
}
"""The same of a pull request's preview."""


@dataclass(frozen=True)
class Program:
    """A shipped program.

    Attributes:
        packages: the provider of each region: the primary, the standby, and any linked region.
        cloud: the argument of `warren init`; None for three_clouds.py.
    """

    packages: dict[str, str]
    cloud: str | None = None
    producer: str = "shop"
    consumer: str = "worker"


PROGRAMS = {
    "aws": Program({"east": "aws", "west": "aws"}, "aws"),
    "azure": Program({"east": "azure-native", "west": "azure-native"}, "azure"),
    "gcp": Program({"east": "gcp", "west": "gcp"}, "gcp"),
    "three_clouds": Program({"use1": "aws", "swe": "azure-native", "ane1": "gcp"}),
}


class CloudProject(OwnStack):
    """A repository with a program and its stack `prod`. `applications` is the clients' address range."""

    def __init__(self, site, program, applications):
        super().__init__(site, "shop", has_stack=False)
        self.program = program
        self.primary, self.standby, *_ = program.packages
        self._stack_file = self.directory / "Pulumi.prod.yaml"
        # The README activates the virtual environment.
        site.environment["PATH"] = (
            f"{Path(sys.prefix, 'bin')}{os.pathsep}{site.environment['PATH']}"
        )
        self.write_files(applications)
        self.git("init", "--initial-branch", "main")
        self.commit("Start the project")

    def write_files(self, applications):
        (self.directory / "Pulumi.yaml").unlink()
        super().warren("init", "--cloud", self.program.cloud or "aws")
        if self.program.cloud:
            self._fit_generated_stack(applications)
        else:
            self._copy_three_clouds(applications)

    @contextlib.contextmanager
    def edit_config(self):
        document = yaml.safe_load(self._stack_file.read_text())
        yield document["config"]
        # The site's passphrase encrypts the state, so that Pulumi asks no real KMS.
        document.pop("secretsprovider", None)
        without_aliases = json.loads(json.dumps(document))
        self._stack_file.write_text(yaml.safe_dump(without_aliases, sort_keys=False))

    def set_cluster_arguments(self, **arguments):
        with self.edit_config() as config:
            if self.program.cloud:
                for region in config["mq:regions"].values():
                    region["cluster"].update(arguments)
            else:
                config.update({f"shop:{key}": value for key, value in arguments.items()})

    def warren(self, *arguments, fails=False):
        return super().warren(*arguments, "--stack", "prod", fails=fails)

    def git(self, *arguments):
        author = ("-c", "user.name=Test", "-c", "user.email=test@example.com")
        return self.site.run("git", *author, *arguments, cwd=self.directory)

    def commit(self, subject):
        self.git("add", "--all")
        self.git("commit", "--no-gpg-sign", "--message", subject)

    def read_credentials(self, user, regions):
        command = ("client", "--user", user, "--json", "--show-secrets")
        return {
            region: {"client.json": self.warren(*command, "--region", region)} for region in regions
        }

    def _fit_generated_stack(self, applications):
        with self.edit_config() as config:
            config["mq:brokers"] |= BROKER | {"service": {"allowed_sources": [applications]}}
            config["mq:monitoring"] |= {
                "prometheus": SERVER,
                "alertmanager": SERVER,
                "image_pull_policy": "Never",
            }
        self._create_stack()

    def _copy_three_clouds(self, applications):
        shutil.copy(EXAMPLES / "three_clouds.py", self.directory / "__main__.py")
        shutil.copy(EXAMPLES / "three_clouds.yaml", self._stack_file)
        (self.directory / "Pulumi.dev.yaml").unlink()
        with self.edit_config() as config:
            config["shop:applicationRange"] = applications
            config["shop:image"] = BROKER["image"]
            config["shop:replicas"] = BROKER["replicas"]
            config["shop:storage"] = BROKER["storage"]
            config["shop:cpu"] = BROKER["resources"]["cpu_request"]
            config["shop:memory"] = BROKER["resources"]["memory"]
            config["shop:diskFreeLimit"] = BROKER["configuration"]["disk_free_limit"]
            config["shop:drainTimeout"] = BROKER["drain_timeout"]
            config["shop:backupImage"] = "lab.local/restic:1"
            # The buckets store nothing, so no backup may start and look for them.
            del config["shop:backupSchedule"]
        self._create_stack()
        self.pulumi("config", "set", "--secret", "key", "the key of the backups")
        self.pulumi("config", "set", "--secret", "partnerPassword", partner.PASSWORD)

    def _create_stack(self):
        with self.edit_config() as config:
            # The policies for production ask for three brokers, digests and a KMS.
            del config["warren:production"]
        self.pulumi("stack", "select", "--create", "prod")


class CheckoutProject(CloudProject):
    """The checkout's own program, with its `Pulumi.prod.yaml`."""

    def write_files(self, applications):
        for name in ("__main__.py", self._stack_file.name):
            shutil.copy(ROOT / name, self.directory)
        project = yaml.safe_load((ROOT / "Pulumi.yaml").read_text())
        project["runtime"]["options"]["virtualenv"] = sys.prefix
        self.write_project(project)
        with self.edit_config() as config:
            config["warren:broker"] |= BROKER | {"service": {"allowed_sources": [applications]}}
            monitoring = config["warren:monitoring"]
            monitoring.update(prometheus=SERVER, alertmanager=SERVER, image_pull_policy="Never")
            for receiver in monitoring["receivers"]:
                receiver["url"] = "https://127.0.0.1:9/"
            for region in config["warren:regions"].values():
                region["api"]["authorized"] = [applications]
        self._create_stack()
