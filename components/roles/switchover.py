"""The Job that checks whether the next primary is ready, before an update writes the new roles anywhere.

The region's agents decide (`warren_agent_readiness.erl`), as they do for `warren switchover`. The Job waits
for what is on its way, or fails with the reasons (`warren_topology_switchover.erl`).
"""

from __future__ import annotations

import json

import pulumi

from warren.components.rabbitmq.broker.names import AGENT_PORT
from warren.components.roles.promotion import PromotionStep
from warren.components.settings import Settings
from warren.components.shared.context import Context
from warren.components.state.claims import get_claims
from warren.components.state.deployed import get_known_state
from warren.components.state.receipts import RECEIPT, read_receipt
from warren.components.state.resources import PROMOTION, read_property
from warren.components.state.switchover import may_switch_over, name_switchover_loss


def check_switchover(context: Context, settings: Settings, opts: pulumi.ResourceOptions) -> None:
    """Creates the Job if the update may switch over, and `accept_loss` does not skip the check.

    Later updates with the same roles keep the Job, so that their previews are empty.
    """
    dr = settings.dr
    region = context.resource_name(dr.primary)
    name = f"{region}-switchover"
    loss = name_switchover_loss(context, dr)
    roles = {"primary": dr.primary, "epoch": dr.epoch, "lost": sorted(dr.lost)}
    document = json.dumps({"switchover": {**roles, "port": AGENT_PORT, "loss": loss}})
    accepted = {*get_claims().accepted, *settings.accept_loss}
    is_due = may_switch_over(context, dr) and loss not in accepted
    if not is_due and read_receipt(get_known_state(), PROMOTION, name) != document:
        return
    step = PromotionStep(name, context, settings, opts)
    job, receipt = step.create_job("switchover", document, ())
    step.register_outputs({RECEIPT: receipt})
    if is_due and job is not None:
        get_claims().switchover_checks[region] = job.status.apply(
            lambda status: not read_property(status, "failed")
        )
