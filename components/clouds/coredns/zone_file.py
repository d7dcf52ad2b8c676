"""The zone file and the configuration of CoreDNS.

The format is RFC 1035, section 5, as CoreDNS' plugin `file` reads it.
"""

from __future__ import annotations

import zlib
from collections.abc import Mapping
from dataclasses import dataclass

from warren.components.settings.models.clouds.coredns.naming import name_server_label
from warren.components.settings.models.naming import record_type_of_host

DNS_PORT = 1053
"""The servers' port in their pods, which needs no privilege. The Service has port 53."""
METRICS_PORT = 9153
READY_PORT = 8181
HEALTH_PORT = 8080
ZONE_DIRECTORY = "/etc/coredns-zone"
CONFIG_DIRECTORY = "/etc/coredns"
ZONE_FILE = "zone"
RELOAD_INTERVAL = "500ms"
"""How often a server checks its zone file for another serial number."""


@dataclass(frozen=True)
class Zone:
    """The content of a DNS zone.

    Attributes:
        record: the global name is `<record>.<domain>`.
        ttl: how long resolvers may cache an answer, also a negative one, in seconds.
        regions: the address or host name of each region's load balancer.
        servers: the address or host name of each region's name servers.
        primary: the region that the global name leads to.
    """

    domain: str
    record: str
    ttl: int
    regions: Mapping[str, str]
    servers: Mapping[str, str]
    primary: str

    def render(self) -> str:
        """Returns the zone file. Its serial number is a checksum of its records: CoreDNS reloads the file
        when the number differs, and no secondary server needs it to grow.
        """
        records = "".join(f"{line}\n" for line in self._render_records())
        serial = zlib.crc32(records.encode())
        first = name_server_label(next(iter(self.servers)))
        return (
            f"$ORIGIN {self.domain}.\n"
            f"$TTL {self.ttl}\n"
            f"@ IN SOA {first} hostmaster {serial} 3600 600 86400 {self.ttl}\n"
            f"{records}"
        )

    def _render_records(self) -> list[str]:
        lines: list[str] = []
        for region, host in self.servers.items():
            # An NS record may not point to an alias (RFC 2181, 10.3).
            alias = record_type_of_host(host) == "CNAME"
            lines.append(f"@ IN NS {f'{host}.' if alias else name_server_label(region)}")
            if not alias:
                lines.append(_render_record(name_server_label(region), host))
        lines += [_render_record(region, host) for region, host in self.regions.items()]
        lines.append(f"{self.record} IN CNAME {self.primary}")
        return lines


def _render_record(name: str, host: str) -> str:
    kind = record_type_of_host(host)
    return f"{name} IN {kind} {f'{host}.' if kind == 'CNAME' else host}"


def render_corefile(domain: str) -> str:
    """Returns the Corefile. The servers are not resolvers, and refuse names outside the domain."""
    return f"""{domain}:{DNS_PORT} {{
  errors
  file {ZONE_DIRECTORY}/{ZONE_FILE} {domain} {{
    reload {RELOAD_INTERVAL}
  }}
  health :{HEALTH_PORT} {{
    lameduck 3s
  }}
  ready :{READY_PORT}
  prometheus :{METRICS_PORT}
}}
"""
