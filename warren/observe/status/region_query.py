"""Queries one region for its status: its Kubernetes API, a broker and the agents."""

from __future__ import annotations

import contextlib
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from functools import partial
from pathlib import Path
from typing import Any

from warren.clients import agent
from warren.clients.kubernetes import ApiError
from warren.clients.objects import ObjectRef
from warren.clients.rabbitmq import Login, Management, ManagementError
from warren.clients.reasons import NoAccessError, UnansweredError, explain_status
from warren.clients.stack.owners import Owner, read_owners
from warren.clients.stack.region import (
    ADMIN,
    NotDeclaredError,
    RegionBrokers,
    api_path,
    is_fenced,
)
from warren.components.shared.stack_outputs import StackOutputs
from warren.errors import WarrenError
from warren.observe.status import capacity, drift, parameters, pending, placement, separation
from warren.observe.status import undeclared as kept
from warren.observe.status.autoscaler import is_autoscaled, list_autoscaler_problems
from warren.observe.status.certificates import fetch_certificates
from warren.observe.status.former_copies import read_former_copies
from warren.observe.status.invalid_names import (
    describe_invalid_definitions,
    describe_invalid_names,
    tolerate_invalid_names,
)
from warren.observe.status.links import Report
from warren.observe.status.owned_drift import advise_repair, describe_owned_drift
from warren.observe.status.status_model import RegionStatus
from warren.project.suggestions import suggest_command, suggest_kubectl
from warren.recover.detection import agent_reports, roles
from warren.recover.journal.entry import Entry
from warren.recover.journal.journal import Journal, SilentJournalError

LOST = "skipped, since it is in dr.lost"

_USER = "monitoring"


@dataclass
class RegionAnswers:
    """What a region answered.

    Attributes:
        reports: lists of the management API, by region and path.
        depths: message counts by region, vhost and queue; None if unknown.
        consumers: names of consumers' connections, likewise.
        bindings: the bindings of a vhost, by region and vhost.
        measured: report of the active agent; None if none answers.
        journal: the journal of promotions, oldest first; empty if it cannot be read.
        fetching: the region that is declared to fetch from external clusters; "" if none does.
        stopped: the vhosts' own shovels and upstreams that do not run, and its owners' drift, as text.
        administrator_password: "" if it cannot be read, or the brokers refuse it.
        undeclared: the queues and vhosts that the topology job has kept.
        owners: its `VirtualHost`s and link objects.
        lacks_access: whether this machine has no context, credentials or permission for it.
    """

    region: RegionStatus
    reports: dict[tuple[str, str], Sequence[Report] | None] = field(
        default_factory=dict[tuple[str, str], "Sequence[Report] | None"]
    )
    depths: dict[tuple[str, str, str], int | None] = field(
        default_factory=dict[tuple[str, str, str], "int | None"]
    )
    consumers: dict[tuple[str, str, str], list[str]] = field(
        default_factory=dict[tuple[str, str, str], "list[str]"]
    )
    bindings: dict[tuple[str, str], Sequence[Report]] = field(
        default_factory=dict[tuple[str, str], "Sequence[Report]"]
    )
    measured: agent.AgentState | None = None
    journal: Sequence[Entry] = ()
    fetching: str = ""
    stopped: Sequence[str] = ()
    administrator_password: str = field(default="", repr=False)
    undeclared: kept.KeptObjects = field(default_factory=kept.KeptObjects)
    owners: Sequence[Owner] = ()
    lacks_access: bool = False
    definitions: drift.Document | None = field(default=None, repr=False)


def _make_initial_status(name: str, outputs: StackOutputs[str]) -> RegionStatus:
    """Returns the status of a region before it is queried, from the stack's outputs."""
    spec = outputs.regions[name]
    return RegionStatus(
        reachable=False,
        role=spec.role,
        nodes_ready=0,
        nodes_wanted=spec.replicas,
        version="",
        amqps=spec.amqps,
        server_name=spec.server_name,
        management=spec.management,
    )


def skip_lost_region(name: str, outputs: StackOutputs[str]) -> RegionAnswers:
    region = _make_initial_status(name, outputs)
    region.lost = True
    region.problems.append(LOST)
    return RegionAnswers(region)


def query_region(name: str, outputs: StackOutputs[str], directory: Path) -> RegionAnswers:
    region = _make_initial_status(name, outputs)
    answers = RegionAnswers(region)
    namespace = outputs.namespace
    try:
        brokers = RegionBrokers(outputs, name, directory)
        cluster = brokers.cluster
        cluster.check_reachable(attempts=1)
    except WarrenError as error:
        region.problems.append(str(error))
        answers.lacks_access = isinstance(error, NoAccessError)
        return answers
    region.reachable = True
    try:
        live = cluster.get(ObjectRef("apps/v1", "StatefulSet", namespace, "rabbitmq"))
        pods = brokers.pods
        unscaled = list(list_autoscaler_problems(cluster, namespace, live)) if live else []
    except ApiError as error:
        region.problems.append(
            f"{cluster.description} {explain_status(error.status)}. {explain_status(error.status).remedy}"
        )
        answers.lacks_access = error.status in (401, 403)
        return answers
    except UnansweredError as error:
        region.problems.append(str(error))
        return answers
    if live is None:
        region.problems.append("its StatefulSet is missing")
        region.problems += pending.describe_failed_pulls(cluster, namespace)
        return answers
    region.nodes_ready = int((live.get("status") or {}).get("readyReplicas", 0))
    if is_autoscaled(live):
        replicas = int((live.get("spec") or {}).get("replicas", 0))
        region.nodes_wanted = max(region.nodes_wanted, replicas)
    region.placement = placement.fetch_placements(cluster, namespace)
    counts = (region.nodes_ready, region.nodes_wanted)
    missing = list(placement.describe_missing_brokers(region.placement, *counts))
    if region.nodes_ready < region.nodes_wanted:
        missing += pending.describe_pending_brokers(cluster, namespace)
    region.problems += missing
    if placement.lacks_only_nodes(region.placement, *counts):
        region.lasting += missing
    region.problems += unscaled
    unread = _add_owners(brokers, answers)
    if pods:
        _query_pods(brokers, answers)
    majority = placement.describe_zone_majority(cluster, region.placement, region.nodes_wanted)
    pulls = pending.describe_failed_pulls(cluster, namespace)
    region.notes = [*region.notes, *unread, *majority, *pulls]
    _add_certificates(brokers, live, region)
    capacity.add_shortages(name, region, cluster, namespace, live)
    if region.fenced:
        with contextlib.suppress(SilentJournalError):
            answers.journal = Journal(
                name, cluster, namespace, lambda: answers.measured
            ).read_entries()
    return answers


def _add_owners(brokers: RegionBrokers, answers: RegionAnswers) -> list[str]:
    """Reads the region's owners, and returns a note if that is not possible."""
    try:
        answers.owners = read_owners(brokers.cluster, brokers.namespace)
    except (ApiError, UnansweredError) as error:
        # Few stack files have owners, and their operators have needed no right to list Secrets.
        if brokers.outputs.declared_by:
            return [f"VirtualHosts and link objects not checked: cannot list Secrets: {error}"]
    return []


def _add_certificates(
    brokers: RegionBrokers, live: Mapping[str, Any], region: RegionStatus
) -> None:
    region.certificates, unread = fetch_certificates(brokers.cluster, brokers.namespace, live)
    for item in region.certificates:
        if item.problem:
            region.add_lasting_problem(item.problem)
    if unread:
        region.notes = [*region.notes, f"certificates not checked: cannot read {', '.join(unread)}"]


def _query_pods(brokers: RegionBrokers, answers: RegionAnswers) -> None:
    """Queries the agents, and then a broker that they find running."""
    name, outputs, cluster, pods = brokers.name, brokers.outputs, brokers.cluster, brokers.pods
    try:
        if name in outputs.operators:
            password = outputs.password(name, _USER)
        else:  # as with `--break-glass`
            password = brokers.read_password(_USER)
    except (NotDeclaredError, ApiError, UnansweredError) as error:
        answers.region.problems.append(f"cannot query its brokers: {error}")
        return
    login = brokers.make_login(_USER, password)
    answers.measured = agent.fetch_state(cluster, outputs.namespace, pods, login)
    brokers.ask_absent_brokers_last(answers.measured)
    _query_broker(brokers, login, answers)
    if answers.region.separated:
        # Such a broker's agent is active too, and knows no role.
        others = [pod for pod in pods if pod not in answers.region.separated]
        answers.measured = (
            agent.fetch_state(cluster, outputs.namespace, others, login) if others else None
        )
    _add_silent_brokers(brokers, answers)
    answers.region.warden = agent_reports.parse_agent_report(answers.measured)
    answers.region.fence = roles.parse_role(answers.measured)
    answers.region.fenced |= answers.region.fence is not None


def _add_silent_brokers(brokers: RegionBrokers, answers: RegionAnswers) -> None:
    """Names the brokers that do not answer the others, whether or not Kubernetes has noticed it."""
    region = answers.region
    wanted = {f"rabbitmq-{number}" for number in range(region.nodes_wanted)} - {*region.separated}
    region.silent = [pod for pod in agent.list_brokers(answers.measured, "absent") if pod in wanted]
    if region.silent:
        region.nodes_ready = min(region.nodes_ready, len(wanted) - len(region.silent))
    places = {item.broker: item for item in region.placement if item.node}
    region.problems += [
        f"{pod} does not answer the other brokers. Unless it is restarting, check its pod and its "
        f"{places[pod].describe_node() if pod in places else 'machine'}: "
        f"{suggest_kubectl(brokers.cluster, brokers.namespace, f'describe pod {pod}')}"
        for pod in region.silent
        if not (pod in places and places[pod].is_node_away)
    ]


def _query_broker(brokers: RegionBrokers, login: Login, answers: RegionAnswers) -> None:
    name, outputs, region, pods = brokers.name, brokers.outputs, answers.region, brokers.pods
    kubectl = partial(suggest_kubectl, brokers.cluster, brokers.namespace)
    started = pending.count_brokers_with_volumes(brokers.cluster, brokers.namespace, region)
    # Results of one broker only: if it fails in between, the next one is queried from the start.
    differing, alarms, failures = list[str](), list[str](), list[str]()
    for pod in pods:
        try:
            with brokers.connect(pod, login) as management:
                differing = _compare_definitions(brokers, management, answers)
                if answers.administrator_password:
                    administrator = management.as_user(ADMIN, answers.administrator_password)
                    if separation.is_separated(administrator, pods, started):
                        region.separated.append(pod)
                        differing, region.drift, region.owned_drift = [], [], {}
                        continue
                    answers.undeclared = kept.read_kept(
                        administrator, kubectl(f"exec {pod} -c rabbitmq --")
                    )
                    region.former_copies = read_former_copies(
                        administrator, answers.definitions or {}, brokers.declared.document
                    )
                    # The list waits for brokers that are away.
                    if 1 < region.nodes_wanted <= region.nodes_ready and not agent.list_brokers(
                        answers.measured, "absent"
                    ):
                        queues: Sequence[Report] = administrator.get(capacity.QUEUES) or []
                        region.short_queues = list(
                            capacity.list_short_queues(queues, region.nodes_wanted)
                        )
                overview = management.get("/api/overview")
                region.version = overview["rabbitmq_version"]
                alarms = _list_alarms(management)
                with tolerate_invalid_names(answers.measured):
                    counts = not overview.get("disable_stats")
                    _add_link_answers(name, outputs, management, answers, counts=counts)
        except ManagementError as error:
            failures = [
                f"cannot query its management API: {error}. If the brokers have just started, try again in a "
                "minute. Otherwise check their log: "
                f"{kubectl(f'logs {pod}')}"
            ]
            if error.status == 401 and region.drift:
                failures = []  # the drift explains why the monitoring user cannot log in
                break
        else:
            failures = []
            break
    region.problems += [*differing, *alarms, *failures]
    in_broker = kubectl(f"exec {pods[0]} -c rabbitmq --")
    region.removable = answers.undeclared.removable
    region.notes = [
        *answers.undeclared.notes,
        *(queue.describe(in_broker) for queue in region.former_copies),
    ]
    invalid = [
        *describe_invalid_names(answers.measured, in_broker),
        *describe_invalid_definitions(answers.definitions, in_broker),
    ]
    for text in (*answers.undeclared.problems, *invalid):
        region.add_lasting_problem(text)
    region.nodes_ready = max(0, region.nodes_ready - len(region.separated))
    region.problems += [separation.describe_separated(name, pod) for pod in region.separated]


def _compare_definitions(
    brokers: RegionBrokers, management: Management, answers: RegionAnswers
) -> list[str]:
    """Adds what follows from the declared definitions to `answers`, and returns the differences as text."""
    region = answers.region
    try:
        wanted = brokers.declared
        region.fenced = is_fenced(wanted.document)
        documents = [wanted.document, *(owner.document for owner in answers.owners)]
        live = drift.fetch_definitions(management, wanted.password, documents)
        region.drift = (
            [drift.LOCKED_OUT] if live is None else drift.find_drift(wanted.document, live)
        )
        answers.administrator_password = "" if drift.LOCKED_OUT in region.drift else wanted.password
    except NotDeclaredError as error:
        return [f"{error}; `{suggest_command('warren up')}` creates it again"]
    except ApiError as error:
        return [
            "cannot read its Secrets, so its definitions were not compared with the declared ones: "
            f"{brokers.cluster.description} {explain_status(error.status)}"
        ]
    except UnansweredError as error:
        return [str(error)]
    answers.fetching = parameters.get_fetching_region(wanted.document)
    if not region.drift:
        role = roles.parse_role(answers.measured)
        with tolerate_invalid_names(answers.measured):
            answers.stopped = parameters.list_stopped_links(
                management,
                wanted.document,
                *(owner.document for owner in answers.owners),
                is_open=None if role is None else role.open,
            )
    if live is not None:
        region.compared = True
        answers.definitions = live
        region.owned_drift = dict(
            describe_owned_drift(answers.owners, live, is_fenced=region.fenced)
        )
        owned = (f"{text}. {advise_repair()}" for text in region.owned_drift.values())
        answers.stopped = [*answers.stopped, *owned]
    return drift.describe_drift(region.drift)


def _list_alarms(management: Management) -> list[str]:
    return [
        f"{node['name']}: {alarm} alarm"
        for node in management.get("/api/nodes")
        for alarm, key in (("memory", "mem_alarm"), ("disk", "disk_free_alarm"))
        if node.get(key)
    ]


def _add_link_answers(
    name: str,
    outputs: StackOutputs[str],
    management: Management,
    answers: RegionAnswers,
    *,
    counts: bool,
) -> None:
    """Reads what the status of links needs. Without `counts`, management has no message counts and consumers
    (RabbitMQ's `management_metrics_collection` is off)."""
    owned = [link for owner in answers.owners for link in owner.links]
    watched = [link.watch for link in (*outputs.links, *owned)]
    for list_ in {item.path for watch in watched for item in watch.states if item.region == name}:
        answers.reports[(name, list_)] = management.get(list_) or []
    asked = {
        (item.vhost, item.queue)
        for watch in watched
        for item in watch.backlog
        if item.region == name
    }
    for vhost, queue in asked:
        if counts:
            answer = management.get(api_path("queues", vhost, queue))
            answers.depths[(name, vhost, queue)] = get_message_count(answer)
    for vhost in {item.vhost for watch in watched for item in watch.feeds if item.region == name}:
        answer = management.get(api_path("bindings", vhost))
        if answer is not None:
            answers.bindings[(name, vhost)] = answer
        for consumer in (management.get(api_path("consumers", vhost)) or []) if counts else []:
            key = (name, vhost, str(consumer["queue"]["name"]))
            connection = (consumer.get("channel_details") or {}).get("connection_name")
            if connection is not None:
                answers.consumers.setdefault(key, []).append(str(connection))


def get_message_count(queue: Mapping[str, Any] | None) -> int | None:
    """Returns the message count of a queue; None if unknown.

    For a new queue the management API has neither count nor state; for one without a leader only a state,
    which must not count as empty.
    """
    if queue is None or ("messages" not in queue and queue.get("state", "running") != "running"):
        return None
    return int(queue.get("messages", 0))
