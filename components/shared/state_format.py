"""The number by which a deployed stack says its format, and the steps for a stack of another format."""

STATE_FORMAT = 1
"""Raise it when the last release would misread the state or the outputs. 0.11.0 wrote none."""
FORMAT_OUTPUT = "state_format"
"""The name of the output that has it."""

FLOOR = "warren 0.11.0 (commit 14edfc7e)"
"""The oldest release whose stacks this one takes over."""
FLOOR_VERSION = (0, 11)
OLDER_REMEDY = (
    f"Install {FLOOR}, and run `up` with no region lost until it asks for no further update. Then upgrade "
    "(docs/upgrading.md#from-older-releases). If you need a failover now, use the release that has deployed "
    "the stack."
)
NEWER_REMEDY = "Install the version of warren that has deployed the stack, or a later one."


def describe_newer_format(number: int) -> str:
    return f"a later warren has written format {number}, and this one knows format {STATE_FORMAT}"
