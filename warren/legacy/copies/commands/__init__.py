"""The commands that only stacks with standby copies need."""

from warren.legacy.copies.commands import leftovers, replay

COMMANDS = (replay.replay, leftovers.leftovers)
