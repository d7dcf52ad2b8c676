"""Imports the files that users bring from their own installations."""

from dataclasses import replace
from pathlib import Path

from tests.unit.warren.setup.importing.conversion import TARGET
from warren.setup.importing import files
from warren.setup.importing.convert import convert_to_stack
from warren.setup.importing.notes import Notes
from warren.setup.importing.source import ImportSource

BROUGHT = Path(__file__).with_name("brought")
OLD_SERIES = replace(TARGET, image="rabbitmq:4.2.5-management")
VALUES = {"replicaCount": 5, "auth": {"username": "shop", "password": "example"}}


class Import:
    def __init__(self, *paths, target=TARGET):
        source, notes = ImportSource(), Notes()
        files.read_files([BROUGHT / path for path in paths], source, notes)
        result = convert_to_stack(source, target, "dev", notes)
        self.values, self.text, self.report = result.values, result.text, notes.format_report({})
        self.protection = result.protection_report
        self.broker = result.values["broker"]
        self.external = result.values.get("external", {})
        self.external_passwords = source.clusters.passwords
        self.vhosts = result.values.get("topology", {}).get("vhosts", {})
        self.users = result.values.get("topology", {}).get("users", {})
        self.passwords = {name: secret.value for name, secret in result.secrets.items()}
        self.left_out = {note.what: note.text for note in notes.entries if note.kind == "left out"}


def manifest(kind, name="mq", version="v1", **keys):
    return {"apiVersion": version, "kind": kind, "metadata": {"name": name}, **keys}
