"""Changes to a stack that runs, under a ledger."""
