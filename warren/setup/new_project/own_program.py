"""Turns the files of a new project into those of a program of components, which deploys the same."""

from __future__ import annotations

import re
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from warren.components.settings.load import merge_common_broker
from warren.components.settings.rabbitmq.tested_series import choose_series
from warren.errors import WarrenError
from warren.project.project import locate_stack_folder
from warren.project.stack_text import format_stack_file
from warren.project.yaml_values import parse_yaml
from warren.setup.new_project.files import Files
from warren.setup.new_project.stack import Remarks

_TEMPLATE = Path(__file__).parent / "template" / "components"
_HEADING = """\
# stack_config.py and clusters.py list the keys that the program passes to the components.
# Write your own accounts, address ranges and digests in place of any sample's."""


def fits_components(directory: Path) -> bool:
    """Returns whether a folder has no project yet, or one that `use_components` has made."""
    has_project = (directory / "__main__.py").exists() or any(
        locate_stack_folder(directory).glob("Pulumi.*.yaml")
    )
    return not has_project or (directory / "stack_config.py").exists()


def use_components(files: Files, cloud: str, remarks: Mapping[str, Remarks] | None = None) -> Files:
    """Returns the files with a program of components, and with its config in the stack files.

    Args:
        remarks: the result of `convert_remarks`, by the name of its stack file.

    Raises:
        WarrenError: a stack has a second region that is no standby; exit code 2.
    """
    stacks = [name for name in files if re.fullmatch(r"Pulumi\..+\.yaml", name)]
    return {
        **files,
        **{
            name: _convert_stack_file(files[name], (remarks or {}).get(name, {})) for name in stacks
        },
        "__main__.py": (_TEMPLATE / "__main__.py").read_bytes(),
        "stack_config.py": (_TEMPLATE / "stack_config.py").read_bytes(),
        "clusters.py": (
            _TEMPLATE / f"{'clusters' if cloud == 'existing' else cloud}.py"
        ).read_bytes(),
    }


def place_clusters_module(directory: Path, files: Files, cloud: str) -> Files:
    """Gives `clusters.py` the cloud's name if the project has that file for another cloud."""
    present = directory / "clusters.py"
    package = "pulumi_kubernetes" if cloud == "existing" else f"pulumi_{cloud}"
    if not present.is_file() or package.encode() in present.read_bytes():
        return files
    return {**files, f"clusters_{cloud}.py": files["clusters.py"]}


def convert_remarks(remarks: Remarks) -> Remarks:
    """Returns the comments on a stack file's regions and brokers, in the keys of the program's config."""
    keys = {"regions": "mq:regions", "broker": "mq:brokers"}
    return {
        (keys[str(first)], *rest): [
            re.sub(r"\bbroker\.(?=\w)|warren:(?=namespace)|(?<=under )(?=egress)", "brokers.", text)
            for text in texts
        ]
        for (first, *rest), texts in remarks.items()
        if first in keys
    }


def _convert_stack_file(text: bytes, remarks: Remarks) -> bytes:
    config = parse_yaml(text.decode())["config"]
    values = {
        key.removeprefix("warren:"): config.pop(key)
        for key in [*config]
        if key.startswith("warren:")
    }
    if values.get("production"):
        config["warren:production"] = True
    if standby := values["dr"].get("standby"):
        config["warren:dr"] = {"primary": values["dr"]["primary"], "standby": standby, "epoch": 1}
    elif len(values["regions"]) > 1:
        raise WarrenError(
            "The program has a standby, which needs RabbitMQ 4.3 or later.",
            "Name a newer --image or only one --region, or add --stack-file.",
            2,
        )
    # Otherwise the program would pass the default image's series for any image.
    if image := values["broker"].get("image"):
        values["broker"].setdefault("version", choose_series(image))
    regions = merge_common_broker(values)["regions"]
    config["mq:regions"] = {
        name: _convert_region(one, values["broker"]) for name, one in regions.items()
    }
    config["mq:brokers"] = {
        key: values[key] for key in ("domain", "namespace") if key in values
    } | values["broker"]
    if "naming" in values:
        config["mq:dns"] = {key: value for key, value in values["naming"].items() if key != "cloud"}
    if "monitoring" in values:
        config["mq:monitoring"] = values["monitoring"]
    # The first line names the schema of a stack file's keys.
    _, *head = text.decode().partition("\nconfig:\n")[0].split("\n")
    return format_stack_file(config, remarks, "\n".join([_HEADING, *head])).encode()


def _convert_region(region: dict[str, Any], common: dict[str, Any]) -> dict[str, Any]:
    del region["cloud"]
    brokers = {
        key: value for key, value in region.pop("broker").items() if value != common.get(key)
    }
    brokers |= {
        key: region.pop(key)
        for key in ("advertise", "egress", "existing_namespace")
        if key in region
    }
    if "storage_class" in region:
        brokers["storage_class"] = region.pop("storage_class")["name"]
    return {"cluster": region, **({"brokers": brokers} if brokers else {})}
