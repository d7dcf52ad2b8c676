"""Takes backups, and restores definitions and messages from them to a point in time."""
