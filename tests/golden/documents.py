"""Documents that Python and the programs in Erlang exchange. The files in `erlang/` define their keys.

`python -m tests.golden` writes those that Python produces, from the stack `dev`, and EUnit reads them
(`warren_agent_fake:document/1`). The agent produces `state.json` and `promotions.json`: EUnit compares them
with what it writes, and Python's tests read them. The files `*-with-copies.json` are as 14edfc7e wrote them.
"""

import json
from dataclasses import replace
from pathlib import Path
from typing import Any

from tests.support.dev_values import stack_with_shape
from tests.support.recorder import Recording, record
from warren.components.program import build
from warren.components.settings import parse
from warren.recover.journal.journal import create_entry
from warren.recover.journal.records import format_request
from warren.recover.promotion.actions import build_role

FOLDER = Path(__file__).parent / "erlang"


def record_stack_with_links(*links: dict[str, Any]) -> Recording:
    """The stack `dev` with some users, and further links."""
    values = stack_with_shape()
    values["dr"] |= {"replicate": "queues", "exclude": [{"vhost": "shop"}]}
    values["topology"]["users"] = {
        "till": {"role": "producer"},
        "packer": {"role": "consumer"},
        "reader": {"role": "consumer", "fenced": False},
    }
    for link in links:
        values["topology"]["vhosts"]["shop"]["exchanges"][link["exchanges"].strip("^$")] = {}
    stack = parse({**values, "links": list(links)}, "dev")
    return record(lambda: build(stack))


def _replication() -> Any:
    """The plugin's configuration in west."""
    values = stack_with_shape()
    exclude = [{"vhost": "private"}, {"vhost": "shop", "queues": "^local[.]"}]
    values["dr"] |= {"replicate": "queues", "exclude": exclude}
    stack = record(lambda: build(parse(values, "dev")))
    secret = stack.find_one("kubernetes:core/v1:Secret", "west-definitions").inputs["stringData"]
    parameters = json.loads(secret["definitions.json"])["global_parameters"]
    return json.loads(
        next(one["value"] for one in parameters if one["name"] == "warren_replication")
    )


def _federation(source: str, target: str, exchange: str) -> dict[str, Any]:
    ends = {"from": source, "to": target, "vhost": "shop"}
    return {"kind": "federation", **ends, "exchanges": f"^{exchange}$"}


def documents() -> dict[str, Any]:
    """Those that Python produces, by file name without its extension."""
    linked = record_stack_with_links(
        _federation("east", "west", "news"), _federation("west", "east", "audit")
    )
    maps = {
        region: linked.find_one("kubernetes:core/v1:ConfigMap", f"{region}-warden-orders").inputs[
            "data"
        ]
        for region in ("east", "west")
    }
    secret = linked.find_one("kubernetes:core/v1:Secret", "east-definitions").inputs["stringData"]
    definitions = json.loads(secret["definitions.json"])
    del definitions["revision"]  # as the Job does before it applies the document
    return {
        **{f"configuration-{name}": json.loads(data["orders.json"]) for name, data in maps.items()},
        "definitions": definitions,
        "replication": _replication(),
        "promotion-request": json.loads(
            format_request(replace(create_entry("west", "east", 2), identity="one"))
        ),
        "roles": [build_role(2, "west"), build_role(3, "west", {"east": "west"})],
    }


def text(document: Any) -> str:
    """JSON with a line for each item of a list, so that a diff shows which ones changed."""
    if isinstance(document, dict):
        parts = (f'"{key}": {_items(item)}' for key, item in sorted(document.items()))
        return "{\n" + ",\n".join(parts) + "\n}"
    return _items(document)


def _items(value: Any) -> str:
    if not value or not isinstance(value, list):
        return json.dumps(value, sort_keys=True)
    return "[\n  " + ",\n  ".join(json.dumps(item, sort_keys=True) for item in value) + "\n]"


def answers() -> dict[Path, str]:
    """The files, and what should be in them."""
    return {FOLDER / f"{name}.json": text(item) + "\n" for name, item in documents().items()}


def read(name: str) -> Any:
    """A document as it is in its file."""
    return json.loads((FOLDER / f"{name}.json").read_text("utf-8"))


REWRITE = "if that is meant: python -m tests.golden, and look at the diff"
