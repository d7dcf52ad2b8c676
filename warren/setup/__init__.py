"""Starts with warren: a new project, the import of another RabbitMQ's settings, and migration."""
