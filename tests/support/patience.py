"""How long tests wait for what is to come."""

PATIENCE = 600
"""Seconds after which a state that has not come is a fault: many times what any takes, since a busy machine
is none."""
