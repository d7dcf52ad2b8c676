"""Standby copies between regions that are both open. The files share a lab, and run in their order."""
