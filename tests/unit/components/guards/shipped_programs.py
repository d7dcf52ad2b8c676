"""Finds the programs that warren hands out, and changes their roles as the runbook tells their users to."""

import ast
import json
import sys
from dataclasses import dataclass, replace
from unittest import mock

import yaml

from tests.support.example_programs import list_examples, read_stack_file
from tests.support.paths import DEV_FILE, ROOT
from warren.project import passwords
from warren.project.passwords import read_secrets, replace_encrypted
from warren.project.project import read_project
from warren.setup.new_project.files import CLOUDS, STACKS, build_project_files
from warren.setup.new_project.own_program import use_components
from warren.setup.new_project.requirements import Origin

MAIN = "__main__.py"


@dataclass(frozen=True)
class Program:
    """A project's Python files by name, with the config of one stack."""

    title: str
    files: dict[str, str]
    config: dict
    project: str = "shop"
    stack: str = "prod"

    def __str__(self):
        return self.title

    @property
    def roles_key(self):
        keys = (f"{self.project}:dr", "warren:dr")
        if any(keyword.arg == "dr" for call in self._list_calls() for keyword in call.keywords):
            return None
        return next((key for key in keys if key in self.config), None)

    @property
    def has_standby(self):
        if "warren:dr" in self.config:
            return bool(self.config["warren:dr"].get("standby"))
        return any(text in self.files[MAIN] for text in ("Failover(", '"standby"'))

    def read_roles(self):
        return self.config.get(self.roles_key, {"primary": "east", "standby": ["west"]})

    def change_roles(self, roles):
        if key := self.roles_key:
            return replace(self, config=self.config | {key: self.config[key] | roles})
        tree = ast.parse(self.files[MAIN])
        for keyword in ast.walk(tree):
            if isinstance(keyword, ast.keyword) and keyword.arg == "dr":
                keyword.value = ast.BinOp(keyword.value, ast.BitOr(), ast.Constant(roles))
        return self._replace_main(tree)

    def accept_losses(self, losses):
        if "warren:regions" in self.config:
            return replace(self, config=self.config | {"warren:accept_loss": losses})
        if "mq:brokers" in self.config:
            brokers = self.config["mq:brokers"] | {"accept_loss": losses}
            return replace(self, config=self.config | {"mq:brokers": brokers})
        tree = ast.parse(self.files[MAIN])
        for call in self._list_calls(tree):
            if ast.unparse(call.func).endswith(("RabbitMQCluster", "Estate")):
                call.keywords.append(ast.keyword("accept_loss", ast.Constant(losses)))
        return self._replace_main(tree)

    def run_update(self, update, directory):
        config = {key: replace_encrypted(key, value) for key, value in self.config.items()}
        (directory / "Pulumi.yaml").write_text(f"name: {self.project}\nruntime: python\n")
        (directory / f"Pulumi.{self.stack}.yaml").write_text(json.dumps({"config": config}))
        for name, text in self.files.items():
            (directory / name).write_text(text)
        project = read_project(directory, self.stack)
        secrets = read_secrets(project, {}, needed=False)
        try:
            with mock.patch.object(passwords, "read_secrets", return_value=secrets):
                return update.run_project(project)
        finally:
            for name in self.files.keys() - {MAIN}:
                sys.modules.pop(name.removesuffix(".py"), None)

    def _list_calls(self, tree=None):
        nodes = ast.walk(tree or ast.parse(self.files[MAIN]))
        return [node for node in nodes if isinstance(node, ast.Call)]

    def _replace_main(self, tree):
        return replace(self, files=self.files | {MAIN: ast.unparse(tree)})


def list_new_projects():
    for cloud in CLOUDS:
        plain = build_project_files(cloud, Origin(), "")
        for kind, files in (("file", plain), ("components", use_components(plain, cloud))):
            names = (name for name in files if name.endswith(".py") and "/" not in name)
            python = {name: files[name].decode() for name in names}
            for stack in STACKS:
                config = yaml.safe_load(files[f"Pulumi.{stack}.yaml"])["config"]
                yield Program(f"init-{cloud}-{kind}-{stack}", python, config, stack=stack)


def list_example_programs():
    for file in list_examples(ROOT / "examples/components"):
        config = read_stack_file(file)["config"]
        yield Program(file.stem, {MAIN: file.read_text("utf-8")}, config, stack="west")
    for file in sorted(
        [*ROOT.glob("examples/*/Pulumi.*.yaml"), *DEV_FILE.parent.glob("Pulumi.*.yaml")]
    ):
        main = next(path for path in (file.with_name(MAIN), ROOT / MAIN) if path.exists())
        stack = file.stem.removeprefix("Pulumi.")
        config = yaml.safe_load(file.read_text("utf-8"))["config"]
        yield Program(stack, {MAIN: main.read_text("utf-8")}, config, "warren", stack)


def list_programs_with_standby():
    return [item for item in (*list_new_projects(), *list_example_programs()) if item.has_standby]
