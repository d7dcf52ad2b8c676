from tests.unit.warren.maintain.backup.conftest import backups

__all__ = ["backups"]
