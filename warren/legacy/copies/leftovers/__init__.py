"""The messages that are left in the queues of a former primary (`warren leftovers`).

The new primary has delivered them by a replay. So they are quarantined before the region opens again, and can
be looked at, restored or deleted.
"""
