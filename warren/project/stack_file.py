"""Changes the roles in a stack file, and writes the file."""

from __future__ import annotations

import difflib
import os
import tempfile
from collections.abc import Collection, Mapping, Sequence
from pathlib import Path
from typing import Any

import yaml

from warren.errors import WarrenError
from warren.project.yaml_edit import apply_splices, index_values, insert_entries, replace_value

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
        section = _find_dr_section(text)
    except yaml.YAMLError:
        raise _manual_edit_error("it is not valid YAML", primary, newly_lost, epoch) from None
    if section is None:
        raise _manual_edit_error(f"it has no {SECTION}", primary, newly_lost, epoch)
    values = index_values(section)
    old = values.get("primary")
    if not isinstance(old, yaml.ScalarNode):
        raise _manual_edit_error("it has no dr.primary", primary, newly_lost, epoch)
    changes = [] if _has_value(old, primary) else [replace_value(old, primary)]
    standby = values.get("standby")
    if isinstance(standby, yaml.SequenceNode):
        changes += [
            replace_value(item, old.value)
            for item in standby.value
            if isinstance(item, yaml.ScalarNode) and item.value == primary
        ]
    added: list[str] = []
    gone = _format_lost(values.get("lost"), {primary, returned}, newly_lost)
    written = {"epoch": str(epoch)}
    if is_open and (gone or OPENED in values):
        written[OPENED] = str(epoch)
    for key, value in {**written, "lost": gone}.items():
        node = values.get(key)
        if node is not None and _has_value(node, value or "[]"):
            continue
        if node is not None:
            # A list of dashes may stand at its key's indentation; a list in brackets may not.
            indent = "  " if node.start_mark.column == section.start_mark.column else ""
            changes.append(replace_value(node, indent + (value or "[]")))
        elif value:
            added.append(f"{key}: {value}")
    if added:
        changes.append(insert_entries(section, old, added))
    if any(
        one.begin == other.begin for one in changes for other in changes if one is not other
    ):  # a value that stands in two places by an alias
        raise _manual_edit_error("its roles use YAML aliases", primary, newly_lost, epoch)
    after = apply_splices(text, changes)
    if not _has_only_new_roles(text, after, primary, gone, written):
        raise _manual_edit_error(
            "the edit would damage it or change other values", primary, newly_lost, epoch
        )
    return after


def _has_only_new_roles(
    before: str, after: str, primary: str, lost: str, epochs: Mapping[str, str]
) -> bool:
    """Reads the edited text back: it must be the old one, but for the roles."""
    try:
        wanted, actual = _read_strings(before), _read_strings(after)
        roles, written = wanted["config"][SECTION], actual["config"][SECTION]
        if isinstance(standby := roles.get("standby"), list):
            roles["standby"] = [roles["primary"] if name == primary else name for name in standby]
        roles |= {
            "primary": primary,
            **epochs,
            "lost": sorted(_read_strings(lost or "[]")),
        }
        written["lost"] = sorted(written.get("lost", ()))
    except yaml.YAMLError, LookupError, TypeError:
        return False
    return actual == wanted


def _read_strings(text: str) -> Any:
    """Reads all scalars as strings, since `pulumi config set` quotes numbers."""
    return yaml.load(text, Loader=yaml.BaseLoader)  # noqa: S506 - it makes only strings, lists and dicts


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


def _find_dr_section(text: str) -> yaml.MappingNode | None:
    node: yaml.Node | None = yaml.compose(text, Loader=yaml.SafeLoader)
    for key in ("config", SECTION):
        node = index_values(node).get(key)
    return node if isinstance(node, yaml.MappingNode) else None


def _format_lost(named: yaml.Node | None, present: Collection[str], lost: Sequence[str]) -> str:
    """Returns the new value of `dr.lost`; "" if it is empty."""
    still_lost = [
        item.value
        for item in (named.value if isinstance(named, yaml.SequenceNode) else ())
        if isinstance(item, yaml.ScalarNode) and item.value not in (*present, *lost)
    ]
    names = [*still_lost, *lost]
    return f"[{', '.join(names)}]" if names else ""


def _has_value(node: yaml.Node, text: str) -> bool:
    """Returns whether a node has this value already, however it is quoted or listed."""
    wanted = yaml.compose(text, Loader=yaml.SafeLoader)
    if isinstance(node, yaml.SequenceNode) and isinstance(wanted, yaml.SequenceNode):
        return sorted(str(one.value) for one in node.value) == sorted(
            one.value for one in wanted.value
        )
    return wanted is not None and node.value == wanted.value


def _manual_edit_error(why: str, primary: str, lost: Sequence[str], epoch: int) -> WarrenError:
    more = f", lost: [{', '.join(lost)}]" if lost else ""
    return WarrenError(
        f"The stack file was not changed: {why}.",
        f"Under {SECTION}, set primary: {primary}, epoch: {epoch}{more}, and replace {primary} under standby "
        "by the old primary.",
    )
