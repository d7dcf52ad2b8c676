"""Delivers unacknowledged messages of a region from the copies in another one.

The request and the progress are parameters of the brokers with the copies, whose agents do the work.
"""
