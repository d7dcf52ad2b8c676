"""What to do about monitoring's objects in a cluster that does not know their kinds."""

from __future__ import annotations

OPERATOR_GROUP = "monitoring.coreos.com"

INSTALL_OPERATOR = (
    "The cluster lacks the CRDs of the Prometheus Operator, which `monitoring.kind: operator` needs and "
    "warren does not install. Install the operator, for example with kube-prometheus-stack, or write "
    "`kind: own`."
)
