"""Validates the keyword arguments of the public classes by the stack file's models and rules."""
