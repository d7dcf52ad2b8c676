"""The parts of `VirtualHost`."""
