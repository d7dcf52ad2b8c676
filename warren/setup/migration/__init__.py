"""Moves applications in from an external cluster, as RabbitMQ's blue-green deployment does by hand.

The brokers hold all of its state, so any step can be repeated, from any machine.
"""
