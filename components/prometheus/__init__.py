"""The parts of `Monitoring`: alerts, dashboards, scrape targets, and a Prometheus with its Alertmanager."""
