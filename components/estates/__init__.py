"""The parts of `Estate`."""
