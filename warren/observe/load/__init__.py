"""Load tests: a compiled client that publishes and consumes in a temporary vhost of one region."""
