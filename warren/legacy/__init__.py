"""What only stacks of earlier releases need. No other folder imports this one."""
