"""Renders dashboards and load tests as self-contained HTML pages."""
