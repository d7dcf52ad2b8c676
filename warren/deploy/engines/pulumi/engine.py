"""The real Pulumi engine, through the Automation API, on the same project directory."""

from __future__ import annotations

import contextlib
import json
import tempfile
from pathlib import Path
from typing import TYPE_CHECKING, Any, cast

from warren.deploy.engines.base import EngineOptions, EngineResult
from warren.deploy.engines.pulumi import recovery as pulumi_recovery
from warren.deploy.engines.pulumi import state as pulumi_state
from warren.deploy.engines.pulumi.errors import explain_pulumi_errors
from warren.deploy.engines.pulumi.events import EventCollector
from warren.deploy.engines.pulumi.renewal import export_resources, list_entries, renew_certificates
from warren.deploy.engines.pulumi.selection import find_selection
from warren.deploy.engines.pulumi.silence import report_during_silence
from warren.plan.model import Plan
from warren.plan.state import StateEntry
from warren.project.progress import Progress
from warren.project.project import Project
from warren.values import MASK, Properties, mark_secret

if TYPE_CHECKING:
    from pulumi import automation


STARTUP_ACTIVITY = "starting the program and its providers"


class PulumiEngine:
    """Runs the project by the `pulumi` on PATH.

    Args:
        options: `rebuilt` refreshes the state first; `skip_unreachable` lets `down` remove resources of
            clusters that do not answer from the state.
    """

    name = "pulumi"

    def __init__(self, project: Project, options: EngineOptions = EngineOptions()) -> None:  # noqa: B008
        self.project = project
        self.options = options

    def preview(self, progress: Progress) -> Plan:
        """`pulumi preview`. Uses a temporary backend if the stack does not exist yet."""
        with (
            contextlib.ExitStack() as until,
            explain_pulumi_errors(self.project) as operation,
            report_during_silence(progress, STARTUP_ACTIVITY) as progress,  # noqa: PLR1704 - the same, never silent for long
        ):
            backend = pulumi_state.select_backend(self.project)
            stack = self._select_stack(backend, progress)
            base: Path | None = None
            if stack is None:
                base = Path(until.enter_context(tempfile.TemporaryDirectory(prefix="warren-")))
                stack = self._create_stack(pulumi_state.open_private_backend(base), progress, base)
            operation.set_collector(EventCollector(progress, planning=True))
            self._announce_venv(progress)
            stack.preview(
                on_event=operation.events,
                refresh=self.options.rebuilt,
                config_file=str(pulumi_state.write_settings_copy(self.project, base)),
            )
        return Plan(self.project.stack, operation.events.steps, operation.events.outputs)

    def up(self, progress: Progress) -> EngineResult:
        """`pulumi up`. Creates the stack if it does not exist."""
        backend = pulumi_state.select_backend(self.project)
        with (
            explain_pulumi_errors(self.project, backend) as operation,
            report_during_silence(progress, STARTUP_ACTIVITY) as progress,  # noqa: PLR1704
        ):
            progress(f"pulumi backend: {backend.text}")
            found = self._select_stack(backend, progress, selects=True)
            stack = found or self._create_stack(backend, progress)
            self._break_dead_lock(stack, backend, progress)
            pulumi_state.remember_backend(self.project, backend)
            operation.set_collector(EventCollector(progress))
            self._announce_venv(progress)
            was_primary = self._run_update(stack, operation.events, progress)
            outputs = self._read_outputs(stack)
        return EngineResult(
            operation.events.counts,
            operation.events.change_lines,
            outputs,
            previous_primary=was_primary,
            manual_instructions=pulumi_state.plain_pulumi_instructions(self.project, backend),
        )

    def _run_update(
        self, stack: automation.Stack, collector: EventCollector, progress: Progress
    ) -> str:
        """Returns the primary before the update."""
        settings = str(pulumi_state.write_settings_copy(self.project))
        workspace = cast("automation.LocalWorkspace", stack.workspace)
        stored = pulumi_recovery.read_state_summary(stack)
        stored.report_pending_creates(pulumi_state.suggest_refresh(self.project), progress)
        if stored.protected:
            # pulumi would find a protected resource that is to go only after it has changed others.
            stack.preview(
                on_event=collector.preview_collector(),
                refresh=self.options.rebuilt,
                config_file=settings,
            )
        env = dict(workspace.env_vars)
        if stored.adoptable_creates:
            workspace.env_vars = {**env, **pulumi_recovery.UPSERT}
        stack.up(
            on_event=collector,
            refresh=self.options.rebuilt,
            show_secrets=False,
            config_file=settings,
        )
        if stored.adoptable_creates:
            # The providers learn again to refuse what is there already.
            workspace.env_vars = env
            if not stored.cloud_creates:
                stack.refresh(clear_pending_creates=True, show_secrets=False, config_file=settings)
            stack.up(show_secrets=False, config_file=settings)
        return stored.primary

    def down(self, progress: Progress) -> EngineResult:
        """`pulumi destroy`. The stack itself and its history stay."""
        backend = pulumi_state.select_backend(self.project)
        with (
            explain_pulumi_errors(self.project, backend, is_down=True) as operation,
            report_during_silence(progress, STARTUP_ACTIVITY) as progress,  # noqa: PLR1704
        ):
            stack = self._select_stack(backend, progress, selects=True)
            if stack is None:
                return EngineResult({}, [], {})
            self._break_dead_lock(stack, backend, progress)
            stored = pulumi_recovery.read_state_summary(stack)
            stored.refuse_protected()
            pulumi_recovery.release_safeguards(stack, stored.safeguards)
            operation.set_collector(EventCollector(progress))
            if self.options.skip_unreachable:
                stack.workspace.env_vars = {
                    **stack.workspace.env_vars,
                    "PULUMI_K8S_DELETE_UNREACHABLE": "true",
                }
            stack.destroy(
                on_event=operation.events,
                refresh=self.options.rebuilt,
                show_secrets=False,
                config_file=str(pulumi_state.write_settings_copy(self.project)),
            )
            pulumi_state.forget_backend(self.project)
        return EngineResult(operation.events.counts, operation.events.change_lines, {})

    def read_resources(self) -> list[StateEntry]:
        """`pulumi stack export`."""
        with explain_pulumi_errors(self.project):
            backend = pulumi_state.select_backend(self.project)
            stack = self._select_stack(backend, lambda _text: None)
            return [] if stack is None else list_entries(export_resources(stack))

    def renew(self, provider: str, progress: Progress) -> None:
        """`pulumi up --target`, with a program that is made from the state."""
        backend = pulumi_state.select_backend(self.project)
        with (
            explain_pulumi_errors(self.project, backend) as operation,
            report_during_silence(progress, "renewing certificates") as progress,  # noqa: PLR1704
        ):
            stack = self._select_stack(backend, progress)
            if stack is None:
                return
            self._break_dead_lock(stack, backend, progress)
            operation.set_collector(EventCollector(progress))
            settings = pulumi_state.write_settings_copy(self.project)
            renew_certificates(stack, provider, settings, operation.events)

    def outputs(self) -> Properties | None:
        """`pulumi stack output`; None when the stack is not there or holds nothing."""
        with explain_pulumi_errors(self.project):
            stack = self._select_stack(
                pulumi_state.select_backend(self.project), lambda _text: None
            )
            outputs = self._read_outputs(stack) if stack is not None else {}
        return outputs or None

    def _open_workspace(
        self,
        backend: pulumi_state.Backend,
        progress: Progress,
        directory: Path,
        *,
        selects: bool = True,
    ) -> automation.LocalWorkspace:
        from pulumi import automation

        from warren.deploy.engines.pulumi.process import InterruptiblePulumi
        from warren.deploy.engines.pulumi.workspace import UnselectingWorkspace

        return (automation.LocalWorkspace if selects else UnselectingWorkspace)(
            work_dir=str(directory),
            env_vars={**backend.env, "PULUMI_FALLBACK_TO_STATE_SECRETS_MANAGER": "true"},
            secrets_provider=pulumi_state.secrets_provider(self.project.stack_file),
            pulumi_command=InterruptiblePulumi(progress),
        )

    def _select_stack(
        self, backend: pulumi_state.Backend, progress: Progress, *, selects: bool = False
    ) -> automation.Stack | None:
        """Returns the stack if it exists. Only with `selects` does it replace Pulumi's selected stack."""
        from pulumi import automation

        directory = self.project.directory
        selects = selects or find_selection(directory) is None
        workspace = self._open_workspace(backend, progress, directory, selects=selects)
        try:
            return automation.Stack.select(self.project.stack, workspace)
        except automation.StackNotFoundError:
            return None

    def _create_stack(
        self, backend: pulumi_state.Backend, progress: Progress, base: Path | None = None
    ) -> automation.Stack:
        from pulumi import automation

        # Made in the directory of the settings' copy: pulumi writes its salt beside Pulumi.yaml.
        copy = pulumi_state.write_settings_copy(self.project, base)
        self._open_workspace(backend, progress, copy.parent).create_stack(self.project.stack)
        workspace = self._open_workspace(backend, progress, self.project.directory)
        return automation.Stack.select(self.project.stack, workspace)

    def _break_dead_lock(
        self, stack: automation.Stack, backend: pulumi_state.Backend, progress: Progress
    ) -> None:
        holder = pulumi_state.dead_lock_holder(self.project, backend)
        if holder is not None:
            progress(f"the last update was killed (process {holder}); removing its lock")
            stack.cancel()

    def _announce_venv(self, progress: Progress) -> None:
        venv = pulumi_state.virtual_environment(self.project)
        if venv is not None and not venv.exists():
            progress(
                f"{venv} does not exist: pulumi creates it and installs requirements.txt, which takes a "
                "minute or two"
            )

    def _read_outputs(self, stack: automation.Stack) -> Properties:
        """The outputs with marked secrets at any depth: the Automation API only marks whole outputs."""
        workspace = cast("automation.LocalWorkspace", stack.workspace)

        def ask(*flags: str) -> Properties:
            result = workspace.pulumi_command.run(
                ["stack", "output", "--json", *flags, "--stack", stack.name],
                workspace.work_dir,
                workspace.env_vars,
            )
            return cast("Properties", json.loads(result.stdout or "{}"))

        masked, plain = ask(), ask("--show-secrets")
        return {key: _mark_masked_secrets(plain[key], masked.get(key, MASK)) for key in plain}


def _mark_masked_secrets(plain: Any, masked: Any) -> Any:
    if masked == plain:
        return plain
    if isinstance(plain, dict) and isinstance(masked, dict):
        items = cast("dict[str, Any]", plain).items()
        return {
            key: _mark_masked_secrets(item, cast("Properties", masked).get(key))
            for key, item in items
        }
    if isinstance(plain, list) and isinstance(masked, list):
        pairs = zip(cast("list[Any]", plain), cast("list[Any]", masked), strict=True)
        return [_mark_masked_secrets(item, hidden) for item, hidden in pairs]
    return mark_secret(plain)
