"""Compares two versions of the project, resource by resource."""
