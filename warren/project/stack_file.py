"""Changes the roles in a stack file, and writes the file."""

from __future__ import annotations

import difflib
import os
import tempfile
from collections.abc import Sequence
from pathlib import Path
from typing import Any, cast

import yaml

from warren.errors import WarrenError
from warren.project.yaml_edit import rewrite_yaml
from warren.project.yaml_values import parse_yaml
from warren.values import value_at

SECTION = "warren:dr"
OPENED = "opened_epoch"


def edit_roles(
    text: str,
    primary: str,
    lost: str,
    epoch: int,
    *,
    returned: str = "",
    without: Sequence[str] = (),
    is_open: bool = False,
) -> str:
    """Returns the text of a stack file with another primary. The old one replaces it among the standbys.

    Args:
        text: the old text.
        lost: the old primary, to be added to `dr.lost`; "" for none.
        returned: a region that took part in a planned change, to be removed from `dr.lost`; "" for none.
        without: further regions to be added to `dr.lost`.
        is_open: whether the primary has opened, so that the next update need not hold its changes.

    Raises:
        WarrenError: the file cannot be changed automatically; the message says what to write.
    """
    newly_lost = [name for name in dict.fromkeys([lost, *without]) if name]
    try:
        document = parse_yaml(text)
    except yaml.YAMLError:
        raise _manual_edit_error("it is not valid YAML", primary, newly_lost, epoch) from None
    section = value_at(document, "config", SECTION)
    if not isinstance(section, dict):
        raise _manual_edit_error(f"it has no {SECTION}", primary, newly_lost, epoch)
    roles = dict(cast("dict[str, Any]", section))
    if not isinstance(old := roles.get("primary"), str):
        raise _manual_edit_error("it has no dr.primary", primary, newly_lost, epoch)
    roles["primary"] = primary
    if isinstance(standby := roles.get("standby"), list):
        roles["standby"] = [old if name == primary else name for name in standby]
    named = roles["lost"] if isinstance(roles.get("lost"), list) else []
    gone = [name for name in named if name not in (primary, returned, *newly_lost)] + newly_lost
    for key in ("epoch", OPENED) if is_open and (gone or OPENED in roles) else ("epoch",):
        if roles.get(key) != str(epoch):  # as `pulumi config set` writes a number
            roles[key] = epoch
    if sorted(gone, key=str) != sorted(named, key=str):
        roles["lost"] = gone
    wanted = {**document, "config": {**document["config"], SECTION: roles}}
    after = rewrite_yaml(text, wanted, adds_on_top=True)
    if after is None:
        why = "the edit would damage it or change other values, as when its roles use YAML aliases"
        raise _manual_edit_error(why, primary, newly_lost, epoch)
    return after


def format_diff(name: str, before: str, after: str) -> str:
    """Returns the changes as a diff; "" if there are none."""
    return "".join(
        difflib.unified_diff(
            before.splitlines(keepends=True), after.splitlines(keepends=True), name, name, n=1
        )
    )


def replace_file(file: Path, text: str) -> None:
    """Replaces a file atomically, and keeps its mode.

    Raises:
        WarrenError: it cannot be written.
    """
    try:
        handle, name = tempfile.mkstemp(dir=file.parent, prefix=f".{file.name}.")
        with os.fdopen(handle, "w", encoding="utf-8", newline="") as written:
            written.write(text)
            written.flush()
            os.fsync(written.fileno())
        Path(name).chmod(file.stat().st_mode & 0o777)
        Path(name).replace(file)
    except OSError as error:
        raise WarrenError(
            f"Cannot write {file}: {error.strerror}.", "Make the change by hand."
        ) from None


def _manual_edit_error(why: str, primary: str, lost: Sequence[str], epoch: int) -> WarrenError:
    more = f", lost: [{', '.join(lost)}]" if lost else ""
    return WarrenError(
        f"The stack file was not changed: {why}.",
        f"Under {SECTION}, set primary: {primary}, epoch: {epoch}{more}, and replace {primary} under standby "
        "by the old primary.",
    )
