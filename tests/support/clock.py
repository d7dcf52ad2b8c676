"""A simulated clock, for tests of code that waits: a busy machine can't change their result."""


class Clock:
    """Stands in for the module `time`. Sleeping advances it at once.

    Attributes:
        now: the current time, in seconds.
        seconds_per_reading: how far each reading advances it, as a process does that is interrupted.
    """

    def __init__(self):
        self.now = 0.0
        self.seconds_per_reading = 0.0

    def monotonic(self):
        self.now += self.seconds_per_reading
        return self.now

    def sleep(self, seconds):
        self.now += seconds


def simulate_time(monkeypatch, *modules):
    """Returns the clock by which `poll` and the given modules go from now on."""
    clock = Clock()
    monkeypatch.setattr("warren.project.polling.time", clock)
    for module in modules:
        monkeypatch.setattr(module, "time", clock)
    return clock
