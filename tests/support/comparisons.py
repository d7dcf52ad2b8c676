"""Compares a stack with a changed copy of itself."""

from tests.golden.cases import Case, compare_case


def lay(values, config):
    for key, value in values.items():
        if value is None:
            del config[key]
        elif isinstance(value, dict):
            lay(value, config[key] if isinstance(config, list) else config.setdefault(key, {}))
        else:
            config[key] = value


def compare_change(stack, change, before=None, **_):
    """What changes of one stack amount to that are made at once."""
    case = Case(stack, lambda config: lay(change, config))
    return compare_case(case, before and (lambda config: lay(before, config)))
