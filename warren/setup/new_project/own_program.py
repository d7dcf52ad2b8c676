"""Turns the files of a new project into those of a program of components, which deploys the same."""

from __future__ import annotations

import json
import re
from pathlib import Path
from typing import Any

from warren.components.settings.load import merge_common_broker
from warren.project.yaml_values import format_yaml, parse_yaml
from warren.setup.new_project.files import Files

_TEMPLATE = Path(__file__).parent / "template" / "components"
_HEADING = """\
# stack_config.py and clusters.py list the keys that the program passes to the components.
# Write your own accounts, address ranges and digests in place of any sample's.
"""


def use_components(files: Files, cloud: str) -> Files:
    stacks = [name for name in files if re.fullmatch(r"Pulumi\..+\.yaml", name)]
    return {
        **files,
        **{name: _convert_stack_file(files[name]) for name in stacks},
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


def _convert_stack_file(text: bytes) -> bytes:
    document = parse_yaml(text.decode())
    config = document["config"]
    values = {
        key.removeprefix("warren:"): config.pop(key)
        for key in [*config]
        if key.startswith("warren:")
    }
    if values.get("production"):
        config["warren:production"] = True
    if standby := values["dr"].get("standby"):
        config["warren:dr"] = {"primary": values["dr"]["primary"], "standby": standby, "epoch": 1}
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
    plain = json.loads(
        json.dumps(document)
    )  # YAML would write a value that stands twice as an alias
    return (_HEADING + format_yaml(plain)).encode()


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
