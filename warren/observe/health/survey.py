"""Reads a region's objects and asks each of its brokers. What cannot be read is a finding, not an error."""

from __future__ import annotations

import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import AbstractContextManager, suppress
from dataclasses import replace
from functools import partial
from pathlib import Path
from typing import Any

from warren.clients.kubernetes import ApiError, Cluster
from warren.clients.objects import ObjectRef
from warren.clients.rabbitmq import Login, Management, ManagementError
from warren.clients.reasons import NoAccessError
from warren.clients.stack.region import ACCESS_ERRORS, ADMIN, RegionBrokers, explain_failure
from warren.components.shared.json_types import JsonMapping
from warren.components.shared.stack_outputs import StackOutputs
from warren.errors import WarrenError
from warren.observe.health import brokers, objects
from warren.observe.health.cookies import compare_cookie
from warren.observe.health.findings import Check, Finding, RegionHealth
from warren.project.suggestions import name_setting, suggest_command, suggest_kubectl

KINDS = {
    "StatefulSet": "apps/v1",
    "Deployment": "apps/v1",
    "Pod": "v1",
    "PersistentVolumeClaim": "v1",
    "Service": "v1",
    "EndpointSlice": "discovery.k8s.io/v1",
    "ConfigMap": "v1",
    "PodDisruptionBudget": "policy/v1",
    "Job": "batch/v1",
}

_UNREACHABLE = Check(
    "kubernetes-api",
    "critical",
    lambda _: (
        f"`{suggest_command('warren status')}` shows whether other regions still receive its heartbeats."
    ),
    "disaster-recovery",
)
_UNREADABLE = Check(
    "access",
    "warning",
    "Check your rights in the cluster, and run the command again.",
    "troubleshooting#health-checks",
)
_REFUSED = Check(
    "login",
    "critical",
    lambda _: (
        f"Run `{suggest_command('warren up')}`, which restores the administrator and its Secret."
    ),
    "troubleshooting#health-checks",
)
_LOST = Check(
    "lost",
    "warning",
    lambda _: f"To check it, name it: {suggest_command('warren health --region REGION')}.",
    "disaster-recovery",
)


def skip_lost_region(name: str) -> RegionHealth:
    """Returns the finding for a region in `dr.lost`, which is not contacted."""
    return RegionHealth(
        name, [Finding(_LOST, name, f"is in {name_setting('dr.lost')}, and was not checked")]
    )


class HealthSurvey:
    """Runs the health checks of one region, and keeps what it has read for the support bundle.

    Attributes:
        name: the region's name, or the `label` that tells it from another of that name.
        reachable: whether its Kubernetes API answered; only then there are `cluster` and `login`.
        objects: those that could be read, by kind.
        answers: the answers to RabbitMQ's checks, by broker.
    """

    cluster: Cluster
    login: Login
    _access: RegionBrokers

    def __init__(self, outputs: StackOutputs[str], name: str, label: str = "") -> None:
        self.name, self.namespace, self._outputs = label or name, outputs.namespace, outputs
        self._region = name
        self.reachable = False
        self.objects: dict[str, list[JsonMapping]] = {}
        self.answers: dict[str, dict[str, Any]] = {}
        self._findings: list[Finding] = []
        self._skipped: list[str] = []

    def run_checks(self, directory: Path) -> RegionHealth:
        """Runs all checks; relative kubeconfigs are below the project's `directory`."""
        try:
            self._access = RegionBrokers(self._outputs, self._region, directory)
            self.cluster = self._access.cluster
            self.cluster.check_reachable(attempts=1)
            self._collect_objects()
        except NoAccessError as error:
            return RegionHealth(self.name, [Finding(_UNREADABLE, "Kubernetes API", str(error))])
        except WarrenError as error:
            return RegionHealth(self.name, [Finding(_UNREACHABLE, "Kubernetes API", str(error))])
        except OSError as error:
            return RegionHealth(
                self.name, [Finding(_UNREACHABLE, "Kubernetes API", explain_failure(error))]
            )
        self.reachable, self.login = True, self._make_admin_login()
        with ThreadPoolExecutor() as pool:
            for found in pool.map(self._check_broker, self.pods):
                self._findings += found
            compare = partial(compare_cookie, self.cluster, self.namespace)
            compared = list(pool.map(compare, sorted(self.answers)))
        self._findings += [item for item in compared if isinstance(item, Finding)]
        if reasons := [item for item in compared if isinstance(item, str)]:
            self._skipped.append(f"Erlang cookies, which cannot be read ({reasons[0]})")
        replicas = self._outputs.regions[self._region].replicas
        self._findings += objects.check_objects(self.objects, replicas, time.time())
        answers = [item for found in self.answers.values() for item in found.items()]
        if lacking := sorted(
            {brokers.CHECKS[name].name for name, answer in answers if answer is None}
        ):
            self._skipped.append(f"{', '.join(lacking)}, which this release of RabbitMQ lacks")
        kubectl = suggest_kubectl(self.cluster, self.namespace)
        return RegionHealth(
            self.name,
            [replace(item, kubectl=kubectl) for item in _merge_findings(self._findings)],
            brokers=len(self.answers),
            checks=sum(answer is not None for _, answer in answers),
            objects=sum(map(len, self.objects.values())),
            skipped=self._skipped,
        )

    @property
    def cluster_name(self) -> str:
        """RabbitMQ's name of the region, which is also the instance label of its objects."""
        return self._outputs.regions[self._region].cluster_name

    @property
    def pods(self) -> list[str]:
        """Names of the broker pods, ready or not."""
        return [pod["metadata"]["name"] for pod in self._list_broker_pods()]

    def list_objects(self, api_version: str, kind: str) -> list[JsonMapping]:
        """Returns all objects of a kind in the namespace. Raises `ACCESS_ERRORS`."""
        path = ObjectRef(api_version, kind, self.namespace, "").path(with_name=False)
        return self.cluster.request("GET", path)["items"]

    def management(self, pod: str) -> AbstractContextManager[Management]:
        """Opens the management API of a broker. Raises `ManagementError`."""
        return self._access.connect(pod, self.login)

    def _list_broker_pods(self) -> list[JsonMapping]:
        return [
            pod
            for pod in self.objects.get("Pod", ())
            if pod["metadata"].get("labels", {}).get("app.kubernetes.io/component") == "broker"
        ]

    def _collect_objects(self) -> None:
        for kind, version in KINDS.items():
            try:
                self.objects[kind] = self.list_objects(version, kind)
            except ApiError as error:
                self._findings.append(
                    Finding(_UNREADABLE, kind, f"cannot be listed (HTTP {error.status})")
                )
        names = sorted(
            {name for pod in self._list_broker_pods() if (name := pod["spec"].get("nodeName"))}
        )
        try:
            nodes = [self.cluster.get(ObjectRef("v1", "Node", "", name)) for name in names]
            self.objects["Node"] = [node for node in nodes if node]
        except ApiError as error:
            # Rights in one namespace only are usual, and no fault.
            self._skipped.append(f"Kubernetes nodes, which cannot be read (HTTP {error.status})")

    def _make_admin_login(self) -> Login:
        outputs = self._outputs
        password = outputs.operators.get(self._region, {}).get(ADMIN, "")
        with suppress(*ACCESS_ERRORS):  # the outputs' password remains
            password = self._access.read_password(ADMIN)
        return self._access.make_login(ADMIN, password)

    def _check_broker(self, pod: str) -> list[Finding]:
        answers: dict[str, Any] = {}
        found: list[Finding] = []
        # A connection for each question: one that times out, as without a majority, spoils no other.
        for name in (*brokers.CHECKS, None):
            try:
                with self.management(pod) as api:
                    if name is None:
                        found += brokers.check_membership(
                            pod, api.get("/api/nodes") or [], self.pods
                        )
                    else:
                        answers[name] = api.run_health_check(name)
            except ManagementError as error:
                check = _REFUSED if error.status == 401 else brokers.SILENT
                found.append(Finding(check, pod, explain_failure(error).removeprefix(f"{pod} ")))
                if not answers:
                    return found
        self.answers[pod] = answers
        return [*brokers.list_failed_checks(pod, answers), *found]


def _merge_findings(findings: list[Finding]) -> list[Finding]:
    """Returns one finding for all subjects with the same one; critical ones first."""
    subjects: dict[tuple[Check, str], dict[str, None]] = {}
    for item in findings:
        subjects.setdefault((item.check, item.text), {})[item.subject] = None
    merged = [Finding(check, ", ".join(names), text) for (check, text), names in subjects.items()]
    return sorted(merged, key=lambda item: item.check.severity != "critical")
