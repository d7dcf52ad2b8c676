"""Standby copies keep working for the stacks that have them."""
