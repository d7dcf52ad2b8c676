"""Rotation and a rolling restart, under load."""

from __future__ import annotations

import ssl

import pytest
from pika.exceptions import AMQPError

from tests.lab.maintenance.site import THREE, Site
from tests.lab.maintenance.traffic import lossless_traffic
from warren.brokers import maintenance_lock
from warren.clients.objects import ObjectRef
from warren.clients.stack.region import read_secret

pytestmark = [pytest.mark.own_lab, pytest.mark.usefixtures("refusals_are_expected")]


def test_passwords_and_certificates_change_without_a_restart(
    site: Site, figures: list[str]
) -> None:
    east, old, pods = site.east, site.outputs, site.pods()
    with lossless_traffic(site, "rotate another user's password", figures):
        site.do("rotate", "passwords", "--user", "monitoring")
        site.refresh()
    site.do("rotate", "passwords")  # which closes the connections of applications
    site.refresh()
    with pytest.raises(AMQPError):
        site.connect("east", "producer", old.users["producer"])

    def keys() -> set[str]:
        names = ("rabbitmq-tls", "rabbitmq-distribution")
        return {read_secret(east.cluster, east.namespace, name, "tls.key") for name in names}

    before = keys()
    with lossless_traffic(site, "rotate certificates", figures):
        site.do("rotate", "certificates")
    assert not keys() & before
    served = {ssl.get_server_certificate((old.regions["east"].host, 5671)) for _ in range(9)}
    assert served == {read_secret(east.cluster, east.namespace, "rabbitmq-tls", "tls.crt")}
    assert site.pods() == pods


def test_a_second_command_is_refused_while_the_lock_is_held(site: Site) -> None:
    east = site.east
    with maintenance_lock.MaintenanceLock("east", east.cluster, east.namespace, "upgrade").hold(
        print
    ):
        assert "Another command is running on east: 'upgrade'" in site.refused(
            "restart", "--region", "east"
        )
    ref = ObjectRef("coordination.k8s.io/v1", "Lease", east.namespace, maintenance_lock.LOCK_NAME)
    assert east.cluster.get(ref) is None


def test_running_brokers_take_a_new_cookie_and_restart_with_it(
    site: Site, figures: list[str]
) -> None:
    def cookies() -> set[str]:
        return {
            site.east.run_command(name, "sh", "-c", "sha256sum ~/.erlang.cookie") for name in THREE
        }

    old, pods = cookies(), site.pods()
    with lossless_traffic(site, "rotate cookie", figures):
        site.do("rotate", "cookie", "--region", "east")
    assert not cookies() & old
    assert site.pods() == pods
    with lossless_traffic(site, "restart", figures):
        site.do("restart", "--region", "east")
    assert not site.pods() & pods
