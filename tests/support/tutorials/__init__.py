"""Published clients, each of which takes the first steps of its tutorial at its defaults."""
