"""Guards of links with a broker outside: their rules, and the queues that they have there."""
