"""Makes JSON Schemas of the TypeScript types by which Grafana reads a dashboard (npm's `@grafana/schema`).

Run it, where npm is there, for a newer version of these types:

    python -m scripts.grafana_schema

It writes `tests/unit/components/prometheus/dashboards/grafana_schema.json`, against which the dashboards are
held. Descriptions are left out; nothing else is changed.
"""

from __future__ import annotations

import json
import subprocess
import tempfile
from pathlib import Path
from typing import Any, cast

FILE = Path(__file__).parents[1] / "tests/unit/components/prometheus/dashboards/grafana_schema.json"
PACKAGE, VERSION = "@grafana/schema", "13.2.3"
GENERATOR = "ts-json-schema-generator@2.4.0"
PANELS = ("stat", "timeseries")
"""Types of panels that the dashboards have."""

_RAW = f"node_modules/{PACKAGE}/dist/types/raw"


def main() -> None:
    with tempfile.TemporaryDirectory(prefix="warren-grafana-") as name:
        directory = Path(name)
        (directory / "package.json").write_text("{}")
        options = ["--ignore-scripts", "--no-audit", "--no-fund", "--no-package-lock"]
        _run(directory, "npm", "install", *options, f"{PACKAGE}@{VERSION}", GENERATOR)
        schemas = {
            "package": PACKAGE,
            "version": VERSION,
            "licence": json.loads((directory / f"node_modules/{PACKAGE}/package.json").read_text())[
                "license"
            ],
            "dashboard": _generate_schema(
                directory, f"{_RAW}/dashboard/x/types.gen.d.ts", "Dashboard"
            ),
            "panels": {panel: _generate_panel_schemas(directory, panel) for panel in PANELS},
        }
    FILE.write_text(json.dumps(schemas, indent=1, sort_keys=True) + "\n", "utf-8")


def _generate_panel_schemas(directory: Path, panel: str) -> dict[str, Any]:
    """Returns the schemas of a panel's `options`, and of `fieldConfig.defaults.custom` if it has that."""
    file = f"{_RAW}/composable/{panel}/panelcfg/x/types.gen.d.ts"
    types = {"options": "Options", "custom": "FieldConfig"}
    text = (directory / file).read_text("utf-8")
    return {
        key: _generate_schema(directory, file, type_)
        for key, type_ in types.items()
        if f"export interface {type_} " in text
    }


def _generate_schema(directory: Path, file: str, type_: str) -> dict[str, Any]:
    output = _run(
        directory,
        "node", "node_modules/ts-json-schema-generator/bin/ts-json-schema-generator.js",
        "--path", file, "--type", type_, "--no-type-check", "--jsDoc", "none",
    )  # fmt: skip
    return cast("dict[str, Any]", json.loads(output))


def _run(directory: Path, *command: str) -> str:
    done = subprocess.run(command, cwd=directory, check=True, capture_output=True, text=True)
    return done.stdout


if __name__ == "__main__":
    main()
