"""Rehearses a switchover and the way back, and measures what applications notice of it."""
