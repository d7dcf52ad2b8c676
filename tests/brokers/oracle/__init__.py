"""A seeded history has to show applications the same in a pair of regions as in a plain broker."""
