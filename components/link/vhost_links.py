"""Checks a vhost's links with brokers outside together with those between its clusters, in any order."""

from __future__ import annotations

from collections.abc import Sequence

from warren.components.guards.outside.rules import OutsideLinks
from warren.components.link.external import ExternalLink
from warren.components.settings import Settings
from warren.components.settings.keywords.as_stack_file import StackArguments
from warren.components.settings.models.links import LinkBase
from warren.components.settings.models.links.outside import OutsideLink
from warren.components.shared.argument_names import Wording, use_wording
from warren.components.shared.sdk_internals import get_run_values
from warren.components.virtual_host.definitions import VhostDefinitions


class VhostLinks:
    """The link objects of one vhost so far. Each method raises an `ArgumentError` for a new link's fault."""

    def __init__(self, vhost: VhostDefinitions) -> None:
        self._vhost = vhost
        self._outside = OutsideLinks()
        self._settings: Settings | None = None
        self._own: list[LinkBase] = []
        self._deployed: list[LinkBase] = []
        self._titles: dict[str, str] = {}

    def add_own(
        self, links: Sequence[LinkBase], parser: StackArguments, *, is_deployed: bool
    ) -> None:
        """Adds a link between clusters, given for each of its pairs."""
        number = len(self._titles)
        self._titles[f"links[{number}]"] = f"link '{parser.name}'"
        numbered = [link.with_number(number) for link in links]
        self._own += numbered
        if is_deployed:
            self._deployed += numbered
        self._check_rules(parser)

    def add_external(
        self,
        external: ExternalLink,
        links: Sequence[OutsideLink],
        settings: Settings,
        parser: StackArguments,
    ) -> list[OutsideLink]:
        """Adds a link with a broker outside, and returns each cluster's part as it is to be deployed."""
        self._settings = settings.model_copy(update={"topology": self._vhost.with_neighbours})
        names = {end.region: end.context.cluster_name(end.region) for end in external.clusters}
        title = f"link '{parser.name}'"
        with use_wording(parser.wording):
            kept = [self._outside.add_link(link, title, self._settings, names) for link in links]
        self._check_rules(parser)
        return kept

    def _check_rules(self, parser: StackArguments) -> None:
        if self._settings is None:
            return
        of_vhost = {f"topology.vhosts.{self._vhost.vhost}.": "the VirtualHost's "}
        faults = self._outside.check_rules(
            self._settings.model_copy(update={"links": self._own}),
            Wording(parser.component, {**parser.names, **of_vhost, **self._titles}),
            self._deployed,
        )
        parser.refuse(((), text) for text in faults)


def get_vhost_links(vhost: VhostDefinitions) -> VhostLinks:
    """Returns what the running program has linked in a vhost."""
    by_vhost: dict[VhostDefinitions, VhostLinks] = get_run_values().setdefault("vhost_links", {})
    return by_vhost.setdefault(vhost, VhostLinks(vhost))
