"""A promotion keeps each queue's meaning."""


def test_switchover_moves_the_messages(pair):
    pair.primary.declare("work")
    pair.primary.publish("work", [b"1", b"2"])
    pair.switch_over()
    assert pair.primary.consume("work") == [b"1", b"2"]
    assert pair.standby.count("work") == 0
