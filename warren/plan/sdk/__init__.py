"""Pulumi's Python SDK: running a program on it, and what it says of resource types."""
