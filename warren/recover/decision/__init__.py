"""What an operator decides by: whether a standby can take over, what that loses and delivers again, and what
blocks a planned change."""
