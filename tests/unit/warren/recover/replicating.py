"""An estate whose queues are replicated, and a region that restores them."""

import json
from dataclasses import replace

from tests.unit.warren.recover.estate import KNOWN
from tests.unit.warren.recover.places import Place
from warren.components.shared.link_monitoring import LinkMonitoring
from warren.components.shared.stack_outputs import LinkOutputs

LINKS = [
    LinkOutputs(
        f"{one}.{other}:*:replication", "replication", one, other, "w", LinkMonitoring("queues")
    )
    for one, other in (("east", "west"), ("west", "east"))
]
REPLICATED = replace(KNOWN, links=LINKS)


class Replicating(Place):
    """A region whose agents restore seven messages as soon as it is primary."""

    def __init__(self, name):
        super().__init__(name)
        self.replica = {"messages": 7 * (name == "west"), "complete_until": 100_000}
        self.replica |= {"behind_seconds": 0.4, "repeat_seconds": 0.6, "silent_seconds": 0}
        self.record = {"state": "done", "delivered": 7, "lacking": []}
        self.unreleased = 0

    @property
    def state(self):
        state, replica = super().state, self.replica
        if self.name == "west" and self.parameters["warren_role"]["epoch"] == 2:
            request = json.loads(self.parameters["warren_promotion_request"])
            times = {"began": 1, "ended": 2, "to": "west", "method": "replica"}
            state["promotions"] = [{**request, **times, **self.record}]
            replica = {**replica, "messages": 7 * (self.record["state"] != "done")}
        other = "west" if self.name == "east" else "east"
        unreleased = {"messages": self.unreleased, "counted": 100_000}
        return {**state, "replication": {"replicas": {other: replica}, "unreleased": unreleased}}
