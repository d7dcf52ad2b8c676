"""The `warren` command, with a folder for each heading of its help; docs/architecture.md shows the layers."""

# ruff: noqa: PTH112, PTH120 - each start of Python loads this file (old_imports.py), and pathlib is slow
import os

from warren import old_imports as old_imports

_FOLDER = os.path.dirname(os.path.realpath(__file__))

IS_CHECKOUT = not os.path.isdir(f"{_FOLDER}/docs")
"""Whether this is a checkout: the wheel has the documentation inside the package."""

# In a checkout, `components`, `lab` and `policies` here are symbolic links to the folders beside this one.
# On Windows git may write them as plain files.
if not os.path.isdir(f"{_FOLDER}/components"):
    __path__.append(os.path.dirname(_FOLDER))
