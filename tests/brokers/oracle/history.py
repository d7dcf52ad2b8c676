"""Makes a history from a seed, without a broker."""

from __future__ import annotations

from typing import NamedTuple

from tests.brokers.oracle.definitions import Definitions
from tests.brokers.oracle.dice import Dice, Step, build_step
from tests.brokers.oracle.differences import can_reorder, can_replace_stream
from tests.brokers.oracle.queues import QuorumQueue, RestoreWork, Stream


class History(NamedTuple):
    prefix: str
    vhost: str
    steps: list[Step]


def draw_history(seed: int) -> History:
    dice = Dice(seed)
    definitions = Definitions(dice, f"history-{seed}-")
    queues = [QuorumQueue(definitions, f"queue{number}") for number in range(2)]
    streams = [Stream(definitions, "stream")] if definitions.has_streams else []

    def draw_work(count: int, *, cut_off=False) -> list[Step]:
        for stream in streams:
            stream.is_cut_off = cut_off
        draws = [queue.draw_use for queue in queues * 2 + streams] + [definitions.draw_change] * 4
        return [step for draw in dice.choices(draws, k=count) for step in draw()]

    def draw_pause() -> list[Step]:
        return [build_step("pass_time")] if dice.is_hit(0.6) else []

    steps = definitions.change_vhost()
    for queue in queues + streams:
        steps += queue.draw_start()
    for _ in range(dice.pick_one(1, 2, 2, 3)):
        steps += draw_work(6) + draw_pause() + draw_work(dice.randint(0, 5))
        if dice.is_hit():
            steps += _draw_promotion("switchover", definitions, queues, streams)
        else:
            steps += _draw_promotion("failover", definitions, queues, streams)
            steps += [*draw_work(dice.randint(0, 4), cut_off=True), build_step("heal_regions")]
        if dice.is_hit(0.3):
            steps += dice.choice(queues).add_route()
    steps += draw_pause()
    for queue in queues + streams:
        steps += queue.draw_end()
    return History(definitions.prefix, definitions.vhost, [*steps, build_step("compare_exports")])


def _draw_promotion(
    kind: str, definitions: Definitions, queues: list[QuorumQueue], streams: list[Stream]
) -> list[Step]:
    dice, is_planned = definitions.dice, kind == "switchover"
    before, work = [], RestoreWork([], [], [])
    if dice.is_hit(0.7):
        for queue in queues:
            before += queue.draw_restore_work(work, planned=is_planned)
        for stream in streams:
            if can_replace_stream(cut_off=not is_planned) and dice.is_hit(0.3):
                work.early.extend(stream.replace_queue())
        for _ in range(dice.randint(0, 3)):
            work.early.extend(definitions.draw_change())
    returned = {
        queue.name: can_reorder(queue.returns, prioritized=queue.is_prioritized)
        for queue in queues
        if queue.returns
    }
    for queue in queues:
        queue.promotions, queue.returns = queue.promotions + 1, 0
    return [*before, build_step("promote_standby", kind, returned, work)]


QUICK_SEEDS = (1, 9, 14, 16)
"""They have dead letters without a route, vhost tags, the stream protocol and an expiry. During
restores they purge and publish, and one purges messages that only the old primary has."""
SOAK_SEEDS = [seed for seed in range(204) if seed not in QUICK_SEEDS]
