"""The network between regions: addresses, and cables that delay and lose what goes over them."""

import concurrent.futures
import contextlib
import ipaddress
import json
import socket
import threading

import pytest

from tests.unit.lab.addresses import PLACES, WAN
from warren.lab import network
from warren.lab.errors import LabError
from warren.lab.identity import RegionAddresses, find_free_wan


def test_addresses_of_regions_do_not_overlap():
    pools = [ipaddress.IPv4Network(place.pool) for place in PLACES]
    nodes = [ipaddress.ip_address(place.node_ip) for place in PLACES]
    assert all(pool.subnet_of(WAN) for pool in pools)
    assert not [1 for a in pools for b in pools if a is not b and a.overlaps(b)]
    assert not [1 for node in nodes for pool in pools if node in pool]
    assert ipaddress.ip_address(PLACES[0].gateway) not in nodes


def test_names_of_devices_fit_the_kernel():
    for place in PLACES:
        assert max(len(place.region_device), len(place.bridge_device)) <= 15


def test_hardware_addresses_are_local_unicast_and_each_regions_own():
    found = {
        RegionAddresses(f"r{index}", index, lab, WAN).hardware_address
        for index in range(8)
        for lab in ("abc123", "fff000")
    }
    assert len(found) == 16
    for address in found:
        octets = [int(part, 16) for part in address.split(":")]
        assert len(octets) == 6
        assert octets[0] & 0b11 == 0b10, "not a locally administered unicast address"


def test_network_in_use_is_skipped():
    assert str(find_free_wan(["10.200.0.1/24", "10.200.1.0/24"])) == "10.200.2.0/24"
    with pytest.raises(LookupError):
        find_free_wan(["10.0.0.0/8"])


def test_two_labs_that_start_at_once_take_two_networks(tmp_path, monkeypatch):
    """The second looks while the first has chosen and has no bridge yet."""
    bridges = {}
    looked = threading.Barrier(2)

    def in_use():
        found = list(bridges.values())
        with contextlib.suppress(threading.BrokenBarrierError):
            looked.wait(0.3)
        return found

    monkeypatch.setattr(network, "CLAIM_LOCK", tmp_path / "claims")
    monkeypatch.setattr(network, "networks_in_use", in_use)
    monkeypatch.setattr(network, "make_bridge", lambda lab, wan: bridges.update({lab: str(wan)}))
    monkeypatch.setattr(network, "remove_bridge", lambda lab: bridges.pop(lab, None))
    with concurrent.futures.ThreadPoolExecutor() as pool:
        taken = list(pool.map(network.claim_wan, ["aaaaaa", "bbbbbb"]))
    assert sorted(map(str, taken)) == ["10.200.0.0/24", "10.200.1.0/24"]
    # And one that was killed before it wrote down what it took takes it again.
    assert network.claim_wan("aaaaaa") == taken[0]


def test_wan_delays_each_hop_by_a_quarter_of_the_round_trip(tmp_path):
    told = []

    def answer(listener):
        connection, _ = listener.accept()
        with connection:
            told.append(json.loads(connection.makefile().readline()))
            connection.sendall(b'{"forwarded": 1}\n')

    with socket.socket(socket.AF_UNIX, socket.SOCK_STREAM) as listener:
        listener.bind(str(tmp_path / "c"))
        listener.listen()
        cable = threading.Thread(target=answer, args=(listener,), daemon=True)
        cable.start()
        impairment = network.Impairment({"west": 60}, 0.01, True)
        network.apply_impairment(tmp_path / "c", impairment, {"west": PLACES[1]})
        cable.join(5)
    delays = [
        {"network": address, "microseconds": 15000}
        for address in ("10.200.3.11/32", "10.200.3.80/28")
    ]
    assert told == [{"delays": delays, "loss": 0.01, "hole": True}]


def test_an_impairment_is_nothing_by_default():
    assert network.Impairment({}) == network.Impairment(round_trips={}, loss=0.0, is_cut=False)


def test_dead_wan_process_is_reported_with_a_remedy(tmp_path):
    with pytest.raises(LabError, match=r"does not answer .* Run 'python -m lab up' again"):
        network.cable_report(tmp_path / "nothing")
