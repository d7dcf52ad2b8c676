"""A look into a running region's queues, and the way back for their dead letters."""
