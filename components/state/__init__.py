"""The stack's state as a program sees it, and which part of it belongs to which component."""
