"""Lists the keys of the operators' CRDs in `keys.txt`, down to those that `decisions.yaml` decides whole.

    python -m tests.unit.warren.setup.importing.crds.keys CRD.yaml...

Name all files in `config/crd/bases` of rabbitmq/cluster-operator and rabbitmq/messaging-topology-operator.
"""

import sys
from pathlib import Path

import yaml

KEYS = Path(__file__).with_name("keys.txt")

_FILE = yaml.safe_load(Path(__file__).with_name("decisions.yaml").read_text("utf-8"))
DECISIONS = {kind: item for kind, item in _FILE.items() if kind[0].isupper()}


def expand(key):
    """Returns a key without the abbreviations of `decisions.yaml`."""
    for short, long in _FILE["abbreviations"].items():
        key = key.replace(short, long)
    return key


def list_decided(kind):
    """Returns the keys of a kind that have a decision, each as often as it has one."""
    item = DECISIONS.get(kind, {})
    left_out = [key for keys in item.get("left_out", {}).values() for key in keys]
    return [*map(expand, [*item.get("carried", ()), *item.get("identifies", ()), *left_out])]


def list_keys(schema, decided, path=""):
    """Yields the keys of an OpenAPI schema. `[]` stands for a list's items."""
    properties = schema.get("items", schema).get("properties")
    if path in decided or not properties:
        yield path
        return
    prefix = f"{path}{'[]' * ('items' in schema)}.".lstrip(".")
    for key, inner in properties.items():
        yield from list_keys(inner, decided, f"{prefix}{key}")


def write_keys(files):
    lines = set()
    for file in files:
        crd = yaml.safe_load(Path(file).read_text("utf-8"))["spec"]
        kind = crd["names"]["kind"]
        for version in crd["versions"]:
            spec = version["schema"]["openAPIV3Schema"]["properties"]["spec"]
            lines |= {f"{kind} {key}\n" for key in list_keys(spec, list_decided(kind))}
    KEYS.write_text("".join(sorted(lines)), "utf-8")


if __name__ == "__main__":
    write_keys(sys.argv[1:])
