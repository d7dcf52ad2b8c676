"""Makes another region the primary: by a failover if the old one is lost, else by a switchover.

Both raise the epoch, wait until the region is open to applications, and deliver unacknowledged messages.
"""
