"""Reads a running stack: its status, its health, load tests, and their charts."""
