"""The stack's settings: typed, checked whole and once, before anything is built.

Only `running` and `keywords` use Pulumi. Import them from their own modules, so that
checking settings alone loads no SDK.
"""

from warren.components.settings.load import SettingsError, parse
from warren.components.settings.models.stack import Settings

__all__ = ["Settings", "SettingsError", "parse"]
