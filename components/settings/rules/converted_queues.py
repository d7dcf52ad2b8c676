"""Rules of converted queues: quorum queues that applications declare as classic ones."""

from __future__ import annotations

from collections.abc import Iterator

from warren.components.settings.models.stack import Settings
from warren.components.settings.models.topology.permissions import NOTHING
from warren.components.settings.validation.model import Finding

_NO_PLUGIN = (
    "needs the plugin that replicates queues; write dr.replicate: queues, with a standby and RabbitMQ 4.3 "
    "or later, or remove this key"
)


def validate_conversion(settings: Settings) -> Iterator[Finding]:
    """Refuses the keys that only brokers with the replication's plugin understand."""
    if settings.dr.replicates_queues:
        return
    for name, vhost in settings.topology.vhosts.items():
        loc = ("topology", "vhosts", name)
        if vhost.convert_classic_queues:
            yield (*loc, "convert_classic_queues"), _NO_PLUGIN
        for key, queue in vhost.queues.items():
            if queue.converted:
                yield (*loc, "queues", key, "converted"), _NO_PLUGIN


def list_quorum_default_warnings(settings: Settings) -> Iterator[str]:
    """Warns of vhosts where applications get plain quorum queues, although nobody has asked for them."""
    dr = settings.dr
    plain = [name for name in settings.regions if not dr.replicates_queues or name not in dr.voters]
    configurable = {
        vhost
        for user in settings.topology.users.values()
        for vhost, permission in user.permissions.items()
        if permission.configure not in ("", NOTHING)
    }
    for name, vhost in settings.topology.vhosts.items():
        if plain and name in configurable and "default_queue_type" not in vhost.model_fields_set:
            yield (
                f"topology.vhosts.{name}.default_queue_type: without the replication of queues in "
                f"{', '.join(plain)}, a queue that an application declares without a type is a plain quorum "
                "queue. Declaring it again does not renew x-expires, so delayed jobs of Symfony and Laravel "
                "vanish; priority and lazy queues are refused; and a message is dropped after 20 "
                "redeliveries. Write classic, which keeps each new queue on one broker, or quorum to accept "
                "this. With classic, applications can declare their existing quorum queues again only with "
                "the relaxed checks of docs/stock-rabbitmq.md"
            )
