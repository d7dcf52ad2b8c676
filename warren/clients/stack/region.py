"""Access to one region: its Kubernetes API, its brokers and its agents, with administrator rights.

Never contacts another region.
"""

from __future__ import annotations

import base64
import concurrent.futures
import json
from collections.abc import Callable, Generator, Sequence
from contextlib import AbstractContextManager, contextmanager
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path
from typing import Any
from urllib.parse import quote

from warren.clients import agent
from warren.clients.kubernetes import CONNECT_SECONDS, READ_SECONDS, ApiError, Cluster
from warren.clients.objects import ObjectRef
from warren.clients.pods import list_pods
from warren.clients.rabbitmq import Login, Management, ManagementError, open_management
from warren.clients.reasons import NoAccessError, explain_error
from warren.components.shared.document_compression import unpacked
from warren.components.shared.json_types import JsonMapping
from warren.components.shared.stack_outputs import StackOutputs
from warren.errors import WarrenError
from warren.project.polling import poll, skip_repeats
from warren.project.progress import Progress
from warren.project.suggestions import suggest_kubectl

ADMIN = "admin"
POLL_SECONDS = 1.0
SILENT_SECONDS = 60.0
"""Time without an answer after which a step fails: a broker that was restarted is back by then."""
AGENT_ATTEMPTS = 3
"""Attempts after which the agents count as silent."""
AGENT_SECONDS = 8.0
"""Timeout of each step of a request to an agent; long, since recovery has to work with packet loss."""

FENCE_PARAMETER = "warren_fence"
"""The global parameter with the declared roles and the fenced users. Agents close a region by these users'
limits."""
RESERVED_PREFIXES = ("warren.", "federation: ", "amq.")
"""Beginnings of names that no application's queue has."""

_BROKER_SELECTOR = "app.kubernetes.io/name%3Drabbitmq,app.kubernetes.io/component%3Dbroker"


class NotDeclaredError(Exception):
    """A Secret with the declared definitions or a password is missing in the region."""


ACCESS_ERRORS = (ManagementError, ApiError, NotDeclaredError, OSError)
"""What access to a region raises, except through `Region`."""


def explain_failure(error: Exception) -> str:
    """Returns the reason for one of the `FAILURES`."""
    if isinstance(error, OSError):
        return str(explain_error(error, CONNECT_SECONDS, READ_SECONDS))
    return str(error)


class SilentRegionError(WarrenError):
    """A region does not answer at the moment; the caller may retry."""


def make_silent_error(region: str, why: str) -> SilentRegionError:
    """Returns the error for a region that does not answer."""
    return SilentRegionError(
        f"Cannot access {region}: {why}.", "Fix this, and run the command again."
    )


@dataclass(frozen=True)
class DeclaredDefinitions:
    """A region's declared definitions, which its topology job imports.

    Attributes:
        document: the definitions.
        password: the password of the region's administrator.
    """

    document: JsonMapping
    password: str


def is_fenced(document: JsonMapping) -> bool:
    """Returns whether fencing is on, by the declared definitions."""
    return any(item["name"] == FENCE_PARAMETER for item in document.get("global_parameters") or ())


def read_definitions(cluster: Cluster, namespace: str) -> DeclaredDefinitions:
    """Reads the declared definitions from the region's Secrets.

    Raises:
        NotDeclaredError: a Secret is missing.
        ApiError: access was denied.
        OSError: the API server does not answer.
    """
    return DeclaredDefinitions(
        json.loads(
            unpacked(read_secret(cluster, namespace, "rabbitmq-definitions", "definitions.json"))
        ),
        read_secret(cluster, namespace, "rabbitmq-user-admin", "password"),
    )


def read_secret(cluster: Cluster, namespace: str, name: str, key: str) -> str:
    """Reads an entry of a Secret. Raises the errors of `read_definitions`."""
    found = cluster.get(ObjectRef("v1", "Secret", namespace, name))
    if found is None:
        raise NotDeclaredError(
            f"Secret {namespace}/{name} with the declared definitions or a password is missing"
        )
    return base64.b64decode(found["data"][key]).decode()


def open_cluster(outputs: StackOutputs[str], name: str, directory: Path) -> Cluster:
    """Returns a region's Kubernetes API; relative kubeconfigs are below the project's directory.

    Raises:
        NoAccessError: the region's context cannot be used.
    """
    spec = outputs.regions[name]
    try:
        return Cluster(spec.kubeconfig, spec.context, directory)
    except WarrenError as error:
        option = f"Name the region's Kubernetes context with --context {name}=CONTEXT."
        is_about_stack_file = "warren:regions" in error.remedy
        remedy = option if outputs.declared_by and is_about_stack_file else error.remedy
        raise NoAccessError(error.message, remedy, error.exit_code) from None


def list_broker_pods(cluster: Cluster, namespace: str) -> list[dict[str, Any]]:
    """Lists the broker pods, whether they are ready or not."""
    return list_pods(cluster, namespace, _BROKER_SELECTOR)


def list_ready_pods(cluster: Cluster, namespace: str) -> list[str]:
    return [
        pod["metadata"]["name"]
        for pod in list_broker_pods(cluster, namespace)
        if any(
            item["type"] == "Ready" and item["status"] == "True"
            for item in pod["status"].get("conditions") or []
        )
    ]


class RegionBrokers:
    """The brokers of a region. Nothing is read before it is needed; members raise `FAILURES`.

    Args:
        directory: the project's directory, against which relative kubeconfigs are resolved.

    Raises:
        WarrenError: the region's kubeconfig cannot be used.
    """

    def __init__(self, outputs: StackOutputs[str], name: str, directory: Path) -> None:
        self.name, self.namespace, self.outputs = name, outputs.namespace, outputs
        self.cluster = open_cluster(outputs, name, directory)

    @cached_property
    def pods(self) -> list[str]:
        """The names of the brokers that were ready when this was first read."""
        return list_ready_pods(self.cluster, self.namespace)

    def ask_absent_brokers_last(self, state: agent.AgentState | None) -> None:
        """Reorders `pods` by an agent's state. The pod of a lost machine stays ready for about a minute."""
        absent = agent.list_brokers(state, "absent")
        self.pods = sorted(self.pods, key=lambda pod: pod in absent)

    @cached_property
    def declared(self) -> DeclaredDefinitions:
        """The declared definitions and the administrator's password."""
        return read_definitions(self.cluster, self.namespace)

    @property
    def login(self) -> Login:
        """The administrator's login."""
        return self.make_login(ADMIN, self.declared.password)

    def make_login(self, user: str, password: str) -> Login:
        """Returns a login that trusts only the certificate of this region's brokers."""
        return Login(user, password, self.outputs.ca, self.outputs.regions[self.name].server_name)

    def read_password(self, user: str) -> str:
        """Reads the password of one of warren's own users from its Secret."""
        return read_secret(self.cluster, self.namespace, f"rabbitmq-user-{user}", "password")

    def connect(self, pod: str, login: Login | None = None) -> AbstractContextManager[Management]:
        """Opens the management API of one broker, by default as the administrator."""
        return open_management(self.cluster, self.namespace, pod, login or self.login)

    @contextmanager
    def management(self) -> Generator[Management]:
        """Opens the management API of the first ready broker."""
        if not self.pods:
            raise ManagementError("none of its brokers is ready")
        with self.connect(self.pods[0]) as management:
            yield management


class LiveRegion(RegionBrokers):
    """The brokers and agents of a region that must answer. Members raise `WarrenError`, not `FAILURES`.

    Raises:
        WarrenError: there is no such region, it does not answer, or has no ready broker.
    """

    def __init__(self, outputs: StackOutputs[str], name: str, directory: Path) -> None:
        refuse_unknown_regions(outputs, name)
        super().__init__(outputs, name, directory)
        self.cluster.check_reachable(attempts=2)
        with translate_failures(name):
            _ = self.pods, self.login  # read now, so that no later use of them can fail
        if not self.pods:
            raise WarrenError(
                f"No broker of {name} is ready.",
                "If the brokers have just started, wait a minute. Otherwise check them: "
                f"{suggest_kubectl(self.cluster, outputs.namespace, 'get pods')}.",
            )

    def fetch_agent_state(self) -> agent.AgentState | None:
        """Returns the state that its active agent reports; None if no agent answers."""
        state = agent.fetch_state(
            self.cluster, self.namespace, self.pods, self.login, AGENT_SECONDS
        )
        self.ask_absent_brokers_last(state)
        return state

    def require_agent_state(self) -> agent.AgentState:
        """Returns the state that its active agent reports.

        Raises:
            SilentRegionError: no agent answers; its brokers may.
        """
        for _ in range(AGENT_ATTEMPTS):
            found = self.fetch_agent_state()
            if found is not None:
                return found
        raise SilentRegionError(
            f"The agents of {self.name} do not answer.",
            "If the brokers have just started, wait a minute. Otherwise check the log of the container "
            f"'warden': {self.agent_log_command}.",
        )

    def is_serving(self) -> bool:
        """Returns whether it is open and a broker confirms messages: the agents' page `/primary`."""
        return any(
            agent.fetch_page(
                self.cluster, self.namespace, pod, self.login, "/primary", AGENT_SECONDS
            )[0]
            == 200
            for pod in self.pods
        )

    @property
    def agent_log_command(self) -> str:
        return suggest_kubectl(
            self.cluster, self.namespace, f"logs {self.pods[0]} --container warden"
        )

    @contextmanager
    def management(self) -> Generator[Management]:
        """Opens the management API of the first broker that answers.

        Raises:
            SilentRegionError: no broker answers, or the request was refused.
        """
        with translate_failures(self.name):
            self._prefer_answering_broker()
            with super().management() as found:
                yield found

    def _prefer_answering_broker(self) -> None:
        for pod in self.pods:
            try:
                with self.connect(pod) as management:
                    management.get("/api/whoami")
            except ManagementError:
                continue
            self.pods = [pod, *(other for other in self.pods if other != pod)]
            return


@contextmanager
def translate_failures(region: str) -> Generator[None]:
    """Raises `FAILURES` as `SilentRegionError`."""
    try:
        yield
    except ACCESS_ERRORS as error:
        raise make_silent_error(region, explain_failure(error)) from None


def refuse_unknown_regions(outputs: StackOutputs[str], *names: str) -> None:
    """Raises a `WarrenError` for a region that does not exist."""
    for name in names:
        if name not in outputs.regions:
            regions = ", ".join(sorted(outputs.regions))
            raise WarrenError(f"There is no region '{name}'.", f"Regions: {regions}.", 2)


def ask_regions[Answer](
    names: Sequence[str], ask: Callable[[str], Answer]
) -> tuple[dict[str, Answer], dict[str, WarrenError]]:
    """Asks regions in parallel, so that timeouts do not add up. Returns the answers and the errors by
    region."""
    answers: dict[str, Answer] = {}
    errors: dict[str, WarrenError] = {}
    with concurrent.futures.ThreadPoolExecutor(max(1, len(names))) as pool:
        asked = {name: pool.submit(ask, name) for name in names}
        for name, future in asked.items():
            try:
                answers[name] = future.result()
            except WarrenError as error:
                errors[name] = error
    return answers, errors


def retry_while_silent[Answer](step: Callable[[], Answer], progress: Progress) -> Answer:
    """Runs a step, and repeats it while the region does not answer, as with lost packets, or a broker or
    agent that is starting.

    Raises:
        WarrenError: the step failed, or the region did not answer in time.
    """
    report, failures = skip_repeats(progress), list[SilentRegionError]()
    for _ in poll(SILENT_SECONDS, every=POLL_SECONDS):
        try:
            return step()
        except SilentRegionError as error:
            failures.append(error)
            report(f"{error.message.removesuffix('.')}; retrying for {SILENT_SECONDS:.0f} s")
    raise failures[-1]


def api_path(kind: str, *names: str) -> str:
    """Returns the path of an object in the management API."""
    return "/".join(["/api", kind, *(quote(name, safe="") for name in names)])


QUEUES_WITH_COUNTS = "/api/queues?disable_stats=true&enable_queue_totals=true"


def list_queues(management: Management) -> Sequence[JsonMapping]:
    """Returns all queues with their message counts, from the queue leaders: management's own are about ten
    seconds old."""
    return management.get(QUEUES_WITH_COUNTS) or []


def read_parameter(management: Management, name: str) -> object:
    """Returns the value of a global parameter; None if it is not set."""
    found = management.get(api_path("global-parameters", name))
    return found.get("value") if isinstance(found, dict) else None


def set_parameter(management: Management, name: str, value: object) -> None:
    management.put(api_path("global-parameters", name), {"name": name, "value": value})
