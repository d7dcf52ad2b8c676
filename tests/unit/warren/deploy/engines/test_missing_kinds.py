"""A cluster without the Prometheus Operator's CRDs."""

import pytest

from tests.support.projects import run_embedded_up
from warren.errors import WarrenError

PROGRAM = """
import pulumi, pulumi_kubernetes as k
provider = k.Provider("p", kubeconfig="kubeconfig", context="test")
k.apiextensions.CustomResource("rules", "monitoring.coreos.com/v1", "PrometheusRule", spec={},
    metadata={"name": "warren", "namespace": "space"}, opts=pulumi.ResourceOptions(provider=provider))
"""


def test_missing_crds_are_named(make_project, server, monkeypatch) -> None:
    monkeypatch.setattr(server, "_apply", lambda *_: (404, {"message": "404 page not found"}))
    with pytest.raises(WarrenError, match="lacks the CRDs of the Prometheus Operator"):
        run_embedded_up(make_project(PROGRAM))
