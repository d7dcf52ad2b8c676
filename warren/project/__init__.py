"""Shared by all commands: the project, the lock, Ctrl-C, progress, the stack's lab."""
