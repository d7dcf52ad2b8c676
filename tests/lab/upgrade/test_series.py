"""`warren upgrade` from RabbitMQ 4.3 to 4.4 under a ledger, with promotions while the regions differ."""

import pika
import pytest

from tests.lab.automatic.ledger import check_ledger, publishing_everywhere
from tests.lab.fenced import running_stack
from tests.lab.messaging import VHOST
from tests.lab.replication.estate import EVERYTHING, QUORUM, USER, Replicated
from tests.lab.waiting import poll_until
from tests.support.series import IMAGE, fit_to_series, needs_newer_series
from warren.lab.images import DEBIAN_SERIES, DEFAULT_RABBITMQ

pytestmark = [
    pytest.mark.own_lab,
    pytest.mark.usefixtures("refusals_are_expected"),
    needs_newer_series,
]

NEXT_CENTURY = pika.BasicProperties(headers={"x-opt-delivery-time": 4_200_000_000_000})


class Older(Replicated):
    """Three brokers in east, one in west."""

    def adapt(self, config) -> None:
        fit_to_series(config, DEBIAN_SERIES)["warren:lab"]["rabbitmq"].append(DEFAULT_RABBITMQ)
        config["warren:regions"]["east"]["broker"] = {"replicas": 3}
        application = {"role": "application", "permissions": {VHOST: EVERYTHING}}
        config["warren:topology"]["users"][USER] = application

    def read_series(self) -> dict[str, str]:
        return {name: self.ctl(name, "version")[:3] for name in self.outputs.regions}

    def wait_until_healthy(self) -> None:
        poll_until(lambda: self.status_now()["verdict"] == "healthy", self.status_now)


def test_no_message_role_or_record_is_lost_by_an_upgrade_of_the_series(tmp_path, figures):
    with running_stack(tmp_path, Older) as stack:
        with publishing_everywhere(stack) as ledger:
            ledger.wait_for_confirms("east")
            stack.run(
                "upgrade", "--region", "west", "--image", IMAGE, "--no-feature-flags", "--yes"
            )
            assert stack.read_series() == {"east": DEBIAN_SERIES, "west": DEFAULT_RABBITMQ}
            stack.switch_over("west")
            ledger.wait_for_confirms("west")
            with stack.channel("west") as channel:
                channel.queue_declare("reminders", durable=True, arguments=QUORUM)
                channel.basic_publish("", "reminders", b"later", NEXT_CENTURY)
            stack.wait_until_replicated("east", "west")
            stack.lose("west", "east")
            ledger.wait_for_confirms("east")
            stack.lab.heal("west")
            poll_until(lambda: stack.fence("west")["open"] is False)
            stack.switch_over("west", "failback")
            stack.wait_until_healthy()
            stack.run("upgrade", "--image", IMAGE, "--yes")
            for region in stack.outputs.regions:
                assert "disabled" not in stack.ctl(region, "list_feature_flags", "name", "state")
            ledger.wait_for_confirms("west")
            stack.switch_over("east")
            ledger.wait_for_confirms("east")
        figures.append(f"upgrade to {DEFAULT_RABBITMQ}: pauses {ledger.list_pauses()} s")
        assert set(stack.read_series().values()) == {DEFAULT_RABBITMQ}
        assert [stack.fence(region)["epoch"] for region in stack.outputs.regions] == [5, 5]
        assert sorted(one["epoch"] for one in stack.promotions()) == [2, 3, 4, 5]
        check_ledger(stack, ledger)
        poll_until(lambda: stack.count_messages("east")["reminders"] == 1)
        with stack.channel("east") as channel:
            assert channel.basic_get("reminders") == (None, None, None)
        stack.wait_until_healthy()
