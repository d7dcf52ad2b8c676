"""A region's brokers through its Kubernetes API: their pods, and RabbitMQ's CLI tools in them."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from dataclasses import dataclass
from typing import Any

from warren.brokers.checkpoints import STATEFUL_SET, Checkpoints
from warren.brokers.cluster_state import ClusterState, join_first_reasons
from warren.brokers.maintenance_lock import MaintenanceLock
from warren.clients.kubernetes import Cluster
from warren.clients.objects import ObjectRef
from warren.clients.stack.region import (
    ACCESS_ERRORS,
    SilentRegionError,
    explain_failure,
    list_broker_pods,
    list_ready_pods,
    read_secret,
)
from warren.clients.streams import exec_in_pod
from warren.components.shared.cluster_program import decode_answer, encode_call, read_call_script
from warren.components.shared.names.cluster import read_cluster_domain
from warren.errors import WarrenError
from warren.project.polling import poll, skip_repeats
from warren.project.progress import Progress
from warren.project.suggestions import suggest_command

RERUN_REMEDY = "Fix this, and run the command again to continue."

_POLL_SECONDS = 2
_ELECTION_SECONDS = 30


@dataclass(frozen=True)
class Brokers:
    """The brokers of a region. Methods raise `ACCESS_ERRORS` if its Kubernetes API does.

    Attributes:
        timeout: Limit of each wait and command in seconds.
        lock: The region's maintenance lock, if the command holds it. Once it is lost, waits and changes fail.
    """

    region: str
    cluster: Cluster
    namespace: str
    progress: Progress
    timeout: float
    lock: MaintenanceLock | None = None

    @property
    def checkpoints(self) -> Checkpoints:
        """What unfinished commands have noted in the region."""
        return Checkpoints(self.cluster, self.namespace)

    def check_lock(self) -> None:
        """Raises a `WarrenError` if another command has taken over the region."""
        if self.lock is not None:
            self.lock.refuse_if_lost()

    def report_progress(self, text: str) -> None:
        self.progress(f"{self.region}: {text}")

    def object_ref(self, kind: str, name: str = "rabbitmq") -> ObjectRef:
        return ObjectRef("apps/v1" if kind == "StatefulSet" else "v1", kind, self.namespace, name)

    def claim_ref(self, broker: str) -> ObjectRef:
        return self.object_ref("PersistentVolumeClaim", f"data-{broker}")

    def node_name(self, broker: str) -> str:
        """RabbitMQ's name of a broker."""
        domain = read_cluster_domain(self.fetch_stateful_set()["metadata"].get("annotations"))
        return f"rabbit@{broker}.rabbitmq-nodes.{self.namespace}.svc.{domain}"

    def fetch_stateful_set(self) -> dict[str, Any]:
        """The live StatefulSet, or the one that a Job is creating again; a `WarrenError` if there is none."""
        live = self.cluster.get(self.object_ref("StatefulSet")) or self.checkpoints.read(
            STATEFUL_SET
        )
        if live is None:
            raise WarrenError(
                f"The brokers of {self.region} have no StatefulSet.",
                f"Run `{suggest_command('warren up')}`.",
            )
        return live

    def has_ca(self, ca: str) -> bool:
        """Whether they are of the stack with this CA: a context may point to another cluster by now."""
        return read_secret(self.cluster, self.namespace, "rabbitmq-tls", "ca.crt") == ca

    def fetch_replica_count(self) -> int:
        """How many brokers the StatefulSet asks for."""
        return self.fetch_stateful_set()["spec"]["replicas"]

    def fetch_pods(self) -> dict[str, dict[str, Any]]:
        return {
            pod["metadata"]["name"]: pod for pod in list_broker_pods(self.cluster, self.namespace)
        }

    def list_ready(self) -> list[str]:
        return list_ready_pods(self.cluster, self.namespace)

    def list_unavailable(self) -> list[str]:
        """The brokers whose pods are not ready, or are being deleted."""
        ready = self.list_ready()
        return sorted(
            name
            for name, pod in self.fetch_pods().items()
            if name not in ready or "deletionTimestamp" in pod["metadata"]
        )

    def patch(self, ref: ObjectRef, body: object, suffix: str = "") -> None:
        """Merges into an object; `suffix` is a subresource or a query."""
        self.check_lock()
        self.cluster.request("PATCH", ref.path() + suffix, body, "application/merge-patch+json")

    def annotate(self, ref: ObjectRef, annotation: str) -> None:
        """Annotates an object, for a later run."""
        self.patch(ref, {"metadata": {"annotations": {annotation: "true"}}})

    def run_command(self, broker: str, *command: str, stdin: str = "") -> str:
        """Runs a command in a broker's container, and returns its output.

        Raises:
            SilentRegionError: It failed.
        """
        self.check_lock()
        try:
            done = exec_in_pod(
                self.cluster,
                self.namespace,
                broker,
                command,
                container="rabbitmq",
                stdin=stdin,
                seconds=self.timeout,
            )
        except TimeoutError:
            reason = f"it has not finished within {self.timeout:.0f} s"
        except ACCESS_ERRORS as error:
            reason = explain_failure(error)
        else:
            if not done.code:
                return done.stdout
            reason = " ".join((done.stderr or done.stdout).split())[:200].rstrip(".")
        what = "A command" if command[0] == "sh" else f"`{' '.join(command[:2])}`"
        raise SilentRegionError(
            f"{what} failed on {broker} of {self.region}: {reason}.", RERUN_REMEDY
        )

    def call_function(self, broker: str, module: str, function: str, *arguments: object) -> Any:
        """Returns the value of a function of `warren_cluster_<module>.erl` in a broker."""
        call = encode_call(module, function, arguments)
        return decode_answer(self.run_command(broker, "sh", "-c", read_call_script(), stdin=call))

    def repeat_step(self, broker: str, step: str, *arguments: object) -> None:
        """Repeats a function of `warren_cluster_steps.erl` until it has nothing pending, as the Jobs do."""
        self.wait_while_pending(lambda: self.call_function(broker, "steps", step, *arguments))

    def fetch_cluster_state(self) -> ClusterState:
        """Reads the cluster's state from the first broker that answers.

        The last is asked first: with an empty volume, rabbitmq-0 forms a cluster of its own.

        Raises:
            SilentRegionError: None answers.
        """
        failure = SilentRegionError(f"No broker of {self.region} is ready.", RERUN_REMEDY)
        for broker in sorted(self.list_ready(), reverse=True):
            try:
                return ClusterState.from_answer(
                    self.call_function(broker, "survey", "survey_cluster")
                )
            except SilentRegionError as error:
                failure = error
        raise failure

    def wait_for_settled_state(self) -> ClusterState:
        """Reads the cluster's state after the elections that follow a broker's stop, or after 30 s.

        During an election no member counts as in sync, and the queue would seem to have no quorum.
        """
        survey = self.fetch_cluster_state()
        if survey.recovering_queues:
            self.report_progress(
                f"waiting: queues elect a leader or catch up: {join_first_reasons(survey.recovering_queues)}"
            )
            for _ in poll(
                min(_ELECTION_SECONDS, self.timeout), every=_POLL_SECONDS, pause_first=True
            ):
                if not (survey := self.fetch_cluster_state()).recovering_queues:
                    break
        return survey

    def wait_while_pending(self, pending: Callable[[], Iterable[str]]) -> None:
        """Waits until nothing is pending; also while brokers or the API don't answer.

        Raises:
            WarrenError: The time is over.
        """
        report, left = skip_repeats(self.report_progress), ""
        for _ in poll(self.timeout, every=_POLL_SECONDS):
            try:
                left = join_first_reasons(list(pending()))
            except SilentRegionError as error:
                left = error.message.rstrip(".")
            except ACCESS_ERRORS as error:
                left = explain_failure(error)
            self.check_lock()
            if not left:
                return
            report(f"waiting: {left}")
        raise WarrenError(f"{self.region}, after {self.timeout:.0f} s: {left}.", RERUN_REMEDY)


def has_annotation(live: dict[str, Any] | None, annotation: str) -> bool:
    return live is not None and annotation in (live["metadata"].get("annotations") or {})
