"""How an operator reaches a region's cluster with nothing but the stack file.

The settings are read as they are written: an error elsewhere in the file must not delay a failover.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from warren.components.shared.context import Context


@dataclass(frozen=True)
class WrittenRegion:
    """A region of a stack file, whose settings are not validated.

    Attributes:
        cluster_name: its cluster's name in the cloud, if a program of components has told it.
    """

    project: str
    stack: str
    name: str
    settings: Mapping[str, object]
    cluster_name: str = ""

    def read_text(self, key: str) -> str:
        """Returns a setting, or a variable in capitals if the setting is missing or encrypted."""
        value = self.settings.get(key)
        return value if isinstance(value, str) and value else key.upper()

    def build_cluster_name(self, limit: int) -> str:
        """Returns the name that the program gives the region's cluster in its cloud."""
        context = Context(self.project, self.stack, "", "")
        return self.cluster_name or context.physical_name(self.name, limit)


@dataclass(frozen=True)
class SignIn:
    """The way to a region's Kubernetes API.

    Attributes:
        context: the cluster's context, once the commands have run.
        commands: shell commands that add the context to the operator's kubeconfig.
        identity: who may run the commands, as a phrase that follows "as".
        kubeconfig: the path of the kubeconfig, if the stack file names one.
        job_login: the commands that a workflow's job runs first, where an operator is logged in already.
    """

    context: str
    commands: Sequence[str] = ()
    identity: str = ""
    kubeconfig: str | None = None
    job_login: Sequence[str] = ()
