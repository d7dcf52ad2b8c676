"""What the `Dns` classes of all clouds share."""
