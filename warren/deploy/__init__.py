"""Deploys a stack with the checks and repairs of `warren up`, and reads the outputs of the last run."""
