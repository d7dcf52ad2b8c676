"""A cleaner deletes finished Jobs, and a refresh takes them out of the state."""

from tests.unit.components.guards.failovers import FIRST, LOST, forget_jobs, write_program
from tests.unit.components.guards.updates import deploy
from warren.components.settings.values import parse_quantity

EDIT = {
    "image": "typo/rabbitmq:4.4",
    "image_pull_secrets": ["missing"],
    "pods": {"env": {"TOKEN": {"secret_name": "missing", "key": "token"}}},
}
NEW_QUEUE = {"queues": {"work": {}, "new": {}}}


def list_jobs(update):
    return [one for one in update.registered.values() if one.type.endswith(":Job")]


def list_queues(update):
    return [queue["name"] for queue in update.read_document("shop-west")["queues"]]


def test_a_failover_takes_neither_an_undeployed_image_nor_undeployed_queues():
    update = forget_jobs(deploy(write_program(FIRST)))
    update.run(write_program(LOST, "", NEW_QUEUE, **EDIT))
    assert {job.name for job in list_jobs(update)} >= {"west-promotion", "west-topology"}
    assert [
        job.name for job in list_jobs(update) if "typo" in str(job) or "missing" in str(job)
    ] == []
    assert list_queues(update) == ["work"]


def test_vanished_jobs_are_not_named_as_held_changes():
    first = deploy(write_program(FIRST), write_program(FIRST, replicas=5))
    summary = forget_jobs(first).run(write_program(LOST, replicas=5)).read_summary()
    assert "has opened" in summary
    assert "Left for" not in summary


def test_the_update_after_a_failover_is_no_failover_again():
    update = forget_jobs(deploy(write_program(FIRST), write_program(LOST)))
    assert "StatefulSet west" in update.run(write_program(LOST, replicas=5)).list_changes()


def test_a_promotion_is_not_repeated():
    failover = deploy(write_program(FIRST), write_program(LOST))
    update = forget_jobs(failover).run(write_program(LOST))
    assert "Job west-promotion" not in update.list_changes()
    assert update.exported == failover.exported


def test_a_failover_whose_failed_job_has_vanished_is_tried_again_and_still_holds():
    failed = (
        deploy(write_program(FIRST))
        .prepare_next(failing=("west-promotion",))
        .run(write_program(LOST))
    )
    changes = forget_jobs(failed).run(write_program(LOST, replicas=5)).list_changes()
    assert "Job west-promotion" in changes
    assert "StatefulSet west" not in changes


def test_definitions_whose_failed_job_has_vanished_still_count_as_unfinished():
    update = deploy(write_program(FIRST)).prepare_next(failing=("shop-west",))
    failed = update.run(write_program(FIRST, "", {"queues": {"wrong": {}}}))
    assert list_queues(forget_jobs(failed).run(write_program(LOST))) == ["work"]


def test_no_job_is_starved_on_a_busy_node():
    jobs = list_jobs(deploy(write_program(FIRST), write_program(LOST | {"lost": []}, replicas=5)))
    requests = {
        job.name: job.inputs["spec"]["template"]["spec"]["containers"][0]["resources"]["requests"][
            "cpu"
        ]
        for job in jobs
    }
    assert min(map(parse_quantity, requests.values())) >= parse_quantity("100m")
    assert requests["west-promotion"] == requests["west-image-check"] == "250m"
