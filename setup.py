"""Lists the wheel's packages: `warren`, and in it the folders that stand beside it in a checkout.

Files are copied as they are. docs/internals.md has the reason for the layout.
"""

from __future__ import annotations

import sys
from pathlib import Path

from setuptools import find_packages, setup
from setuptools.command.build_py import build_py

FOLDERS = ("components", "lab", "policies", "docs", "schema")
WORKFLOWS = ("pulumi", "preview", "comment", "up", "drift", "renew", "failover")
FOR_NEW_PROJECTS = ("requirements.txt", *(f".github/workflows/{name}.yaml" for name in WORKFLOWS))


class BuildWithLooseFiles(build_py):
    """Adds the files that new projects get."""

    def run(self) -> None:
        super().run()
        for name in FOR_NEW_PROJECTS:
            target = Path(self.build_lib) / "warren" / name
            self.mkpath(str(target.parent))
            self.copy_file(name, str(target))


# Without the links in warren/, which a checkout on Windows lacks.
CODE = find_packages(
    include=["warren*", "components*", "lab*", "policies*"],
    exclude=[f"warren.{name}*" for name in FOLDERS],
)

if "editable_wheel" in sys.argv:
    # An editable installation uses the checkout as it is.
    setup(packages=CODE)
else:
    setup(
        packages=[
            name if name.startswith("warren") else f"warren.{name}"
            for name in (*CODE, "docs", "schema")
        ],
        package_dir={f"warren.{name}": name for name in FOLDERS},
        cmdclass={"build_py": BuildWithLooseFiles},
    )
