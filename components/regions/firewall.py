"""The source ranges that links and `Dns` add to a cluster with `kubernetes=`, after it was created."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence

import pulumi

from warren.components.hold.outage import get_outage
from warren.components.settings import Settings
from warren.components.settings.keywords.as_stack_file import StackArguments
from warren.components.settings.models.region import RegionBase
from warren.components.settings.rules.ranges import validate_firewall
from warren.components.shared.argument_names import use_wording
from warren.components.shared.inputs import as_input_list
from warren.components.shared.pending import Pending
from warren.components.state.later_lines import GrowingList, compute_at_end


class Firewall:
    """The added ranges of one region.

    Args:
        egress: its own, which its pods need if they connect by the load balancer.
        list_regions: returns the members of its `Failover` that exist by then.

    Attributes:
        sources: stands for all added ranges in a list of settings.
    """

    def __init__(
        self,
        region: str,
        settings: Settings,
        parser: StackArguments,
        egress: Sequence[pulumi.Input[str]],
        list_regions: Callable[[], Mapping[str, RegionBase]],
    ) -> None:
        self._region = region
        self._settings = settings
        self._parser = parser
        self._egress = egress
        self._list_regions = list_regions
        self._added = GrowingList[pulumi.Input[str]]()
        taken = compute_at_end(self._take_sources, is_patient=True)
        self.sources = Pending(f"the added sources of {region}", taken, 0)

    def admit_ranges(self, ranges: Sequence[pulumi.Input[str]]) -> bool:
        """Returns False if that is too late, since the program has registered a transform."""
        allowed = self._settings.regions[self._region].broker.service.allowed_sources
        new = [range_ for range_ in ranges if isinstance(range_, Pending) or range_ not in allowed]
        return not self._added.add_items(new)

    def _take_sources(self) -> pulumi.Input[Sequence[pulumi.Input[str]]]:
        region = self._region
        added = self._added.take_items()
        regions = {**self._settings.regions, **self._list_regions()}
        settings = self._settings.model_copy(update={"regions": regions})

        def list_problems(more: int) -> list[str]:
            if regions[region].broker.service.type != "LoadBalancer":
                return []
            with use_wording(self._parser.wording):
                return [text for _, text in validate_firewall(settings, region, more)]

        excess = list_problems(len(added))
        # Deployed regions may not admit their peers' private networks yet, and no rule may stop a failover.
        if not get_outage().lost:
            self._parser.refuse(("allowed_sources", text) for text in excess)
        for text in excess:
            pulumi.log.warn(f"RabbitMQCluster({region!r}): allowed_sources: {text}")
        own = regions[region].count_own_sources()
        problems = list_problems(len(added) + own)
        for text in () if excess else problems:
            pulumi.log.warn(
                f"The pods beside {region} can't connect by its load balancer or the global name. With their "
                f"NAT addresses, {text}"
            )
        return as_input_list([*added, *(self._egress if own and not problems else ())])
