"""The Secret with a definitions document."""

from __future__ import annotations

import pulumi
from pulumi_kubernetes import core, meta

from warren.components.hold.outage import get_outage
from warren.components.shared.document_compression import pack_document
from warren.components.shared.sdk_internals import is_run_by_pulumi
from warren.components.topology.job import DOCUMENT_FILE


def create_document_secret(
    name: str,
    metadata: meta.v1.ObjectMetaArgs,
    document: pulumi.Output[str],
    opts: pulumi.ResourceOptions,
) -> core.v1.Secret:
    if pulumi.runtime.is_dry_run() and is_run_by_pulumi() and not get_outage().is_failover:
        opts = opts.merge(pulumi.ResourceOptions(transformations=[_show_unknown_as_data]))
    content = {DOCUMENT_FILE: pulumi.Output.secret(document.apply(pack_document))}
    return core.v1.Secret(name, metadata=metadata, string_data=content, opts=opts)


def _show_unknown_as_data(
    args: pulumi.ResourceTransformationArgs,
) -> pulumi.ResourceTransformationResult:
    """The provider turns `stringData` into `data` only if it is known, which it is not before a new password.

    The preview would then delete `data`, and add `stringData`.
    """
    content = pulumi.Output.from_input(args.props["string_data"])

    async def choose_string_data() -> object:
        return content if await content.is_known() else None

    async def choose_data() -> object:
        # It stays an Output for its dependencies, which an update compares with those of a saved plan.
        return None if await content.is_known() else pulumi.Output.unsecret(content)

    fields = {
        "string_data": pulumi.Output.from_input(choose_string_data()),
        "data": {DOCUMENT_FILE: pulumi.Output.from_input(choose_data())},
    }
    return pulumi.ResourceTransformationResult({**args.props, **fields}, args.opts)
