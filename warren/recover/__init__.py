"""What happens when a region is lost, in the order of an operator's steps:

1. `detection`: which region is lost, and who is primary?
2. `decision`: can a standby take over, and what would that lose or deliver again?
3. `promotion`: a failover or a switchover makes it the primary, and a failback undoes that.

Each region keeps a `journal` of all that, and a `drill` rehearses it.
"""
