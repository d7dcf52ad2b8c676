"""Names in a running stack that the program gives and the command reads."""
