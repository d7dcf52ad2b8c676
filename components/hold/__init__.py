"""The hold: a failover of an edited program equals the failover of the deployed program.

The one exception is what the new primary needs to serve. `outage.py` tells whether an update is a failover.
Every resource is then held, unless its options have a purpose of `purposes.py`.
"""
