"""Settings of all pods of a region: annotations, labels, environment, CPU limit, user and groups."""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import Annotated, Any, Literal

from pydantic import Field, ValidationInfo, ValidatorFunctionWrapHandler, WrapValidator

from warren.components.settings.validation.model import Finding, Model
from warren.components.settings.values import (
    Cores,
    LabelKey,
    LabelValueInput,
    ObjectRefInput,
    StringFormat,
    TextInput,
)
from warren.components.shared.argument_names import name_key
from warren.components.shared.pending import Pending, Unresolved

_OWN_PREFIXES = ("warren/", "warren.dev/")

_OWN_LABELS = re.compile(
    r"app\.kubernetes\.io/(name|component|instance|part-of|managed-by)"
    r"|(apps|batch|statefulset)\.kubernetes\.io/.+"
    r"|controller-revision-hash|controller-uid|job-name|pod-template-hash"
)
"""Labels that Services, network policies and Kubernetes' controllers select pods by."""

_OWN_VARIABLES = re.compile(
    r"HOME|LANG|PATH|POD_NAME|(WARDEN|RABBITMQ|ERL)_.*"
    # RabbitMQ reads its variables without their prefix too (`rabbit_env`, get_prefixed_env_var).
    r"|NODENAME|NODE_PORT|NODE_IP_ADDRESS|DIST_PORT|ERLANG_COOKIE|(ADVANCED_)?CONFIG_FILES?|CONF_ENV_FILE"
    r"|ENABLED_PLUGINS(_FILE)?|MNESIA_(BASE|DIR)|(PLUGINS|QUORUM|STREAM)_DIR|DEFAULT_(USER|PASS|VHOST)"
    r"|SERVER_(ERL|START)_ARGS"
)
"""Variables that warren sets, or that could move a broker's files, listeners or identity."""

_TUNING = re.compile(
    r"RABBITMQ_(DISTRIBUTION_BUFFER_SIZE|MAX_NUMBER_OF_(ATOMS|PROCESSES)|MAX_OPEN_FILES|SCHEDULER_BIND_TYPE)"
    r"|ERL_(MAX_PORTS|MAX_ETS_TABLES|FULLSWEEP_AFTER|CRASH_DUMP.*)"
)
"""Those of `_OWN_VARIABLES` that may be set, since they only tune the Erlang VM."""

_Name = Annotated[
    str,
    StringFormat(
        r"^[A-Za-z_][A-Za-z0-9_]*$",
        "the name of an environment variable: letters, digits and '_', with no digit first",
    ),
]
_Key = Annotated[
    str,
    StringFormat(
        r"^[-._A-Za-z0-9]+$", "a key of a Secret or ConfigMap: letters, digits, '-', '_' and '.'"
    ),
]
_FieldPath = Annotated[
    str,
    StringFormat(
        r"^(metadata\.(name|namespace|uid|(labels|annotations)\['[^']+'\])"
        r"|spec\.(nodeName|serviceAccountName)|status\.(host|pod)IPs?)$",
        "a field of Kubernetes' downward API; write for example status.hostIP",
    ),
]
# Kubernetes' range of IDs. Pod Security `restricted` refuses the user 0.
_Group = Annotated[int, Field(ge=0, lt=2**31)]


class VariableSource(Model):
    """Where Kubernetes reads the value of an environment variable when a container starts."""

    secret_name: ObjectRefInput | None = Field(
        default=None, description="An existing Secret in the brokers' namespace."
    )
    config_map: ObjectRefInput | None = Field(
        default=None, description="An existing ConfigMap in the brokers' namespace."
    )
    key: _Key | None = Field(default=None, description="Key in the Secret or ConfigMap.")
    field: _FieldPath | None = Field(
        default=None, description="A field of the pod, such as status.hostIP."
    )

    def find_errors(self) -> Iterator[Finding]:
        """Requires exactly one source."""
        if [self.secret_name, self.config_map, self.field].count(None) != 2:
            yield (), "write exactly one of secret_name, config_map and field"
        elif self.field is None and self.key is None:
            yield "key", "missing; write the key that holds the value"
        elif self.field is not None and self.key is not None:
            yield "key", "not allowed with field; remove it"


class SecurityContext(Model):
    """User and groups of all pods. The images need not know them."""

    run_as_user: Annotated[int, Field(ge=1, lt=2**31)] = Field(
        description="User ID; not 0, since Pod Security `restricted` refuses root."
    )
    run_as_group: _Group | None = Field(
        default=None, description="Primary group ID; the same as run_as_user by default."
    )
    fs_group: _Group | None = Field(
        default=None, description="Group that owns the volumes; the same as run_as_user by default."
    )
    supplemental_groups: list[_Group] = Field(
        default_factory=list[int], description="Additional group IDs."
    )


# These two choose a union's member themselves: pydantic would report an error for each member.
def _parse_variable(
    value: Any, handler: ValidatorFunctionWrapHandler, info: ValidationInfo
) -> str | VariableSource:
    if isinstance(value, dict | VariableSource):
        return VariableSource.model_validate(value, context=info.context)
    if isinstance(value, str):
        return value
    if isinstance(value, Unresolved):
        return handler(value)
    raise ValueError("write a string in quotes, or a mapping with secret_name and key")


def _parse_security_context(value: Any, _: object, info: ValidationInfo) -> str | SecurityContext:
    if isinstance(value, dict | SecurityContext):
        return SecurityContext.model_validate(value, context=info.context)
    if value in ("image", "platform"):
        return value
    raise ValueError("write image, platform (for OpenShift), or a mapping with run_as_user")


class Pods(Model):
    """Settings of every pod in a region: brokers with their agent, jobs, name servers, Prometheus and
    Alertmanager. A change restarts the brokers one by one."""

    annotations: dict[LabelKey, TextInput] = Field(
        default_factory=dict, description="Annotations, in addition to warren's own."
    )
    labels: dict[LabelKey, LabelValueInput] = Field(
        default_factory=dict,
        description="Labels, in addition to warren's own. No selector uses them.",
    )
    env: dict[_Name, Annotated[TextInput | VariableSource, WrapValidator(_parse_variable)]] = Field(
        default_factory=dict,
        description="Environment variables of every container: a value, or where to read it.",
    )
    cpu_limit: Cores | None = Field(
        default=None,
        description="CPU limit of every container except RabbitMQ's, which has resources.cpu_limit. A quota "
        "on limits.cpu needs both. A container that requests more gets its request as its limit.",
    )
    security_context: Annotated[
        Literal["image", "platform"] | SecurityContext, WrapValidator(_parse_security_context)
    ] = Field(
        default="image",
        description="User and groups. `image`: those of each official image. `platform`: none, for "
        "clusters that assign a user and an fsGroup, such as OpenShift. Or IDs of your own.",
    )

    def find_errors(self) -> Iterator[Finding]:
        """Reports keys that would override warren's own, and an unusable limit of open files."""
        for key in self.annotations:
            if key.startswith(_OWN_PREFIXES):
                yield ("annotations", key), "this prefix is warren's own; use another one"
        for key in self.labels:
            if key.startswith(_OWN_PREFIXES) or _OWN_LABELS.fullmatch(key):
                yield (
                    ("labels", key),
                    "reserved for selectors of warren and Kubernetes; use another key",
                )
        files = self.env.get("RABBITMQ_MAX_OPEN_FILES")
        if (
            isinstance(files, str)
            and not isinstance(files, Pending)
            and not (re.fullmatch(r"[0-9]{1,10}", files) and int(files) >= 1024)
        ):
            yield (
                ("env", "RABBITMQ_MAX_OPEN_FILES"),
                'not a limit that a broker can run with; write 1024 or more, such as "65536"',
            )
        for key in self.env:
            if _OWN_VARIABLES.fullmatch(key) and not _TUNING.fullmatch(key):
                yield (
                    ("env", key),
                    "warren sets this variable or relies on its default; remove it, and write RabbitMQ's "
                    f"settings under {name_key('broker.configuration')}",
                )
