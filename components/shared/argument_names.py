"""What a message says in place of a stack file's keys, in a program of components."""

from __future__ import annotations

import re

_OF_ALL = (
    (r"(whole )?stack file", "program"),
    (r"warren:backup-password", "backup_password"),
    (r"the secret warren:external-\S+\.pem", "its entry of external_certificates"),
    (r"\bwarren:(?=[a-z_]+\b(?![:-]))", ""),
)
_OF_CLUSTERS = (
    (r" \((regions|topology\.vhosts)\)|(?<=\()regions, |, write dr\.shape,", ""),
    (r"`monitoring\.kind: own`", "`Monitoring`"),
    (r"(?<![\w./'-])broker\.(service\.(?=allowed_sources))?(?=[a-z])", ""),
    (r"(?<![\w./'-])(dr|tls(?=\.link_generations))\.(?=[a-z])", "Failover's "),
)


def name_arguments(text: str, declared_by: str | None) -> str:
    """Returns the message for a stack that this class declares; None stands for a stack file.

    An `Estate` has the stack file's keys as its arguments.
    """
    if declared_by is not None:
        for pattern, name in _OF_ALL if declared_by == "Estate" else (*_OF_ALL, *_OF_CLUSTERS):
            text = re.sub(pattern, name, text)
    return text
