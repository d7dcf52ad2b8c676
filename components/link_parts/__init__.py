"""The ends of a `FederationLink` or `ShovelLink`: clusters of the program, or an external broker."""
