"""The hold: a failover of an edited program equals the failover of the deployed program.

East is lost. Yesterday somebody merged a new image, which is not deployed yet. The operator writes the new
roles and runs `pulumi up`, and that update would restart west's brokers, the only ones left. So it holds the
image: west's StatefulSet stays as it is deployed, and the next update changes it.

The one exception is what the new primary needs to serve. `outage.py` tells whether an update is a failover.
Every resource is then held, unless its options have a purpose of `purposes.py`.
"""
