"""The addresses of as many regions as a lab can have."""

import ipaddress

from warren.lab.identity import MAX_REGIONS, RegionAddresses

WAN = ipaddress.IPv4Network("10.200.3.0/24")
PLACES = [RegionAddresses(f"r{index}", index, "abc123", WAN) for index in range(MAX_REGIONS)]
