"""Finds what matters in the output of a failed `pulumi` command, which ends with the stack's outputs."""

import re

_OUTPUTS = re.compile(r"^Outputs:\n(?:[ +~-].*\n|\n)*", re.MULTILINE)
_RESOURCE = re.compile(r"^(?=  \S+ \(.*\):$)", re.MULTILINE)
_ERROR = re.compile(r"^ *error: ", re.MULTILINE)
_LIMIT = 4000
"""Characters of each error, and of the end."""


def shorten_output(printed: str) -> str:
    """Returns the diagnostics of each resource that has an error, and the last lines without the outputs."""
    text = _OUTPUTS.sub("", printed)
    if len(text) <= _LIMIT:
        return text
    errors = [
        f"{section.splitlines()[0]}\n{section[found.start() :][:_LIMIT]}"
        for section in _RESOURCE.split(text)[1:]
        if (found := _ERROR.search(section))
    ]
    return "\n[...]\n".join([*errors, text[-_LIMIT:]])
