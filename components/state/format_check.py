"""Refuses a state that this release can't take over: an older one than 0.11.0 leaves, or a newer one.

0.11.0 wrote no format number, and Pulumi writes no outputs of a component whose Job has failed. So a missing
number proves nothing, and an older state is known by what only older releases have deployed.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping
from contextlib import suppress
from typing import Any

from warren.components.shared.erlang_archive import ARCHIVE_SUFFIX, CURRENT_ARCHIVE
from warren.components.shared.stack_outputs import OUTPUTS_KEY, OutputsError, unpack_outputs_copy
from warren.components.shared.state_format import (
    FLOOR,
    FORMAT_OUTPUT,
    NEWER_REMEDY,
    OLDER_REMEDY,
    STATE_FORMAT,
    describe_newer_format,
)
from warren.components.state.claims import RefusedError
from warren.components.state.resources import (
    BROKERS,
    CLUSTER,
    CONFIG_MAP,
    ESTATE,
    REGION,
    SECRET,
    TOPOLOGY,
    Urn,
    read_property,
    read_texts,
)

_Resources = Mapping[Urn, Mapping[str, Any]]

_OLDER_ARCHIVES = {
    None,
    *(
        f"warren_topology-{digest}{ARCHIVE_SUFFIX}"
        for digest in ("b58b472ad9", "db5229cd15", "fd8c7a35f9", "e899263c34")
    ),
}
"""The topology Job's program of 0.7.0 to 0.10.0. The releases before them named no archive."""
_STACKS_CA = '{cacertfile,"/etc/rabbitmq-tls/ca.crt"}'
_ACCESS_ENTRY = "aws:eks/accessEntry:AccessEntry"


def check_state_format(
    outputs: Mapping[str, Mapping[str, Any]], documents: Iterable[Mapping[str, Any]]
) -> None:
    """Refuses the update before the program has registered a resource of warren's.

    Args:
        outputs: those of warren's deployed resources, by URN.
        documents: the deployed definitions.

    Raises:
        RefusedError: the state is too old or too new, or is that of a program of `Region`s.
    """
    resources = {Urn.parse(urn): values for urn, values in outputs.items()}
    if (number := max(_list_formats(resources), default=0)) > STATE_FORMAT:
        raise RefusedError(
            f"This stack can't be updated: {describe_newer_format(number)}. {NEWER_REMEDY} "
            "Nothing was changed."
        )
    if bare := sorted(urn.name for urn in resources if _is_bare_region(urn)):
        raise RefusedError(
            f"{', '.join(bare)}: deployed by the class `Region`, whose brokers no class of this release "
            f"can take over. An update would delete them with their messages. Keep {FLOOR} for this stack, "
            "or deploy a new stack and move the messages there (docs/upgrading.md#from-older-releases). "
            "Nothing was changed."
        )
    findings = [
        *_find_older_programs(resources),
        *_find_shared_authorities(resources),
        *_find_numbered_entries(resources),
        *_find_role_queues(documents),
    ]
    if findings:
        lines = [f"  - {text}." for text in dict.fromkeys(findings)]
        head = "This stack is too old for this release of warren. Nothing was changed."
        raise RefusedError("\n".join([head, *lines, OLDER_REMEDY]))


def _list_formats(resources: _Resources) -> Iterator[int]:
    """The regions' copies count too, since the embedded engine keeps no outputs of components."""
    for urn, outputs in resources.items():
        if urn.types[-1] in (CLUSTER, ESTATE, REGION):
            yield int(outputs.get(FORMAT_OUTPUT) or 0)
        elif urn.types[-1] == SECRET and urn.name.endswith("-estate"):
            with suppress(OutputsError):  # a placeholder has no copy
                copy = unpack_outputs_copy(read_texts(outputs).get(OUTPUTS_KEY, ""))
                yield int(copy.get(FORMAT_OUTPUT) or 0)


def _is_bare_region(urn: Urn) -> bool:
    return urn.types[-1] == REGION and ESTATE not in urn.types


def _find_older_programs(resources: _Resources) -> Iterator[str]:
    """Each update writes the topology's program, also a failover. A lost region keeps its older one."""
    archives = [
        read_property(outputs, "data", CURRENT_ARCHIVE)
        for urn, outputs in resources.items()
        if urn.types[-2:] == (TOPOLOGY, CONFIG_MAP) and outputs.get("data")
    ]
    if archives and _OLDER_ARCHIVES.issuperset(archives):
        yield "A release before 0.11.0 has made its last update"


def _find_shared_authorities(resources: _Resources) -> Iterator[str]:
    """A restarted broker of such a region could not rejoin its cluster."""
    for urn, outputs in resources.items():
        if urn.types[-2:] == (BROKERS, CONFIG_MAP) and (
            _STACKS_CA in (read_property(outputs, "data", "inter_node_tls.config") or "")
            or read_property(outputs, "metadata", "annotations", "warren.dev/nodes-ca")
        ):
            yield (
                f"The brokers of {urn.name.removesuffix('-config')} trust the stack's CA between nodes. "
                "The last update by 0.11.0 has to be one without tls.nodes_ca"
            )


def _find_numbered_entries(resources: _Resources) -> Iterator[str]:
    """Such an entry would be replaced, and EKS refuses a second one for a role."""
    for urn in resources:
        # Today's names end with the role, which has a slash before any number of its own.
        if urn.types[-1] == _ACCESS_ENTRY and re.fullmatch(r"[^/]*-admin-\d+", urn.name):
            yield f"The access entry {urn.name} of EKS is named by its position in admins"


def _find_role_queues(documents: Iterable[Mapping[str, Any]]) -> Iterator[str]:
    """During the update, some regions would share no queue for their roles."""
    for document in documents:
        for queue in document.get("queues", ()):
            if queue["name"].startswith("warren.role.") and queue["vhost"] != "warren.replication":
                yield f"The regions exchange their roles in the vhost {queue['vhost']}"
