"""Finds the sample values of a new project's stack files in a component's arguments."""

from __future__ import annotations

from collections.abc import Mapping

import pulumi

from warren.components.settings.keywords.validation import refuse_arguments
from warren.components.settings.rules.samples import (
    report_sample_digests,
    report_sample_ranges,
    walk_texts,
)
from warren.components.settings.validation.model import format_key_path
from warren.components.shared.sdk_internals import is_run_by_pulumi
from warren.components.state.deployed import read_state_once
from warren.components.state.resources import CLUSTER, ESTATE


def check_sample_values(component: str, name: str, arguments: Mapping[str, object]) -> None:
    """Refuses a first deployment with a sample's digest, and warns it of the samples' address ranges.

    A stack that has brokers is only warned of a digest, since the update may be a failover.
    """
    if not is_run_by_pulumi():
        return
    texts = list(walk_texts((), dict(arguments)))
    findings = list(report_sample_digests(texts))
    ranges = list(report_sample_ranges(texts))
    if not findings and not ranges:
        return
    state = read_state_once()
    if not (state and state.select_below({CLUSTER, ESTATE})):
        refuse_arguments(component, name, findings)
        findings = ranges
    for loc, text in findings:
        pulumi.log.warn(f"{component}({name!r}): {format_key_path(loc)}: {text}")
