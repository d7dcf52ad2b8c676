"""What monitoring asks of the rest of the stack."""

from __future__ import annotations

from typing import Any

import pytest

from tests.support.dev_values import collect_errors, dev
from warren.components.settings import parse
from warren.components.settings.rules.warnings import list_warnings

LAB_IMAGE = {"image": "lab.local/monitoring:1"}


def watched(monitoring: dict[str, Any], **more: Any) -> dict[str, Any]:
    """The stack, watched like this."""
    values = dev()
    for key, value in more.items():
        values[key] = {**values.get(key, {}), **value}
    return {**values, "monitoring": monitoring}


def test_certificate_threshold_beyond_the_renewal_window_is_refused() -> None:
    (told,) = collect_errors(watched({"kind": "own"}, tls={"renew_before": "10d"}))
    assert told.startswith("warren:monitoring.thresholds.certificate: 30d is longer than ")
    assert "write 10d or less" in told


@pytest.mark.parametrize("certificate", ["10d", "9d"])
def test_certificate_threshold_within_the_renewal_window_is_accepted(certificate: str) -> None:
    monitoring = {"kind": "own", "thresholds": {"certificate": certificate}}
    parse(watched(monitoring, tls={"renew_before": "10d"}), "dev")


def test_certificate_threshold_is_not_checked_without_monitoring() -> None:
    parse(watched({"kind": "none"}, tls={"renew_before": "10d"}), "dev")


def test_unknown_alert_is_refused_with_a_suggestion() -> None:
    (told,) = collect_errors(watched({"kind": "own", "alerts": {"QueueDeap": {"for": "1m"}}}))
    assert told.startswith("warren:monitoring.alerts.QueueDeap: unknown alert")
    assert "QueueDeep" in told


def test_repeat_interval_below_group_interval_is_refused() -> None:
    hook = {"name": "a", "kind": "webhook", "repeat_interval": "1m"}
    (told,) = collect_errors(watched({"kind": "own", "receivers": [hook]}))
    assert "repeat_interval: 1m is less than group_interval (5m)" in told


@pytest.mark.parametrize("server", ["prometheus", "alertmanager"])
def test_the_labs_image_has_to_be_built(server: str) -> None:
    monitoring = {"kind": "own", server: LAB_IMAGE}
    (told,) = collect_errors(watched(monitoring, lab={"monitoring": False}))
    assert told.startswith(f"warren:monitoring.{server}.image: lab.local/monitoring:1 ")
    assert told.endswith("write lab.monitoring: true")
    parse(watched(monitoring, lab={"monitoring": True}), "dev")


@pytest.mark.parametrize(
    ("production", "kind", "is_warned"),
    [(True, "none", True), (True, "own", False), (False, "none", False)],
)
def test_production_without_monitoring_is_warned(
    production: bool, kind: str, is_warned: bool
) -> None:
    warnings = list_warnings(parse(watched({"kind": kind}) | {"production": production}, "dev"))
    assert any(text.startswith("monitoring.kind: ") for text in warnings) is is_warned


@pytest.mark.parametrize(
    ("tls", "lifetime"),
    [({}, "395d"), ({"ca_validity": "365d"}, "365d"), ({"link_validity": "180d"}, "180d")],
)
def test_links_certificates_do_not_end_first_unless_asked(
    tls: dict[str, str], lifetime: str
) -> None:
    assert parse(watched({}, tls=tls), "dev").tls.effective_link_validity == lifetime
