"""The `warren` command, with a folder for each heading of its help; docs/architecture.md shows the layers."""

from pathlib import Path

_FOLDER = Path(__file__).resolve().parent

IS_CHECKOUT = not (_FOLDER / "docs").is_dir()
"""Whether this is a checkout: the wheel has the documentation inside the package."""

# In a checkout, `components`, `lab` and `policies` here are symbolic links to the folders beside this one.
# On Windows git may write them as plain files.
if not (_FOLDER / "components").is_dir():
    __path__.append(str(_FOLDER.parent))
