"""Keeps the import paths of earlier releases working: `components`, and the modules of `MOVED`.

With the wheel, Python loads this module when it starts (`warren-old-imports.pth`), and a package or folder
`components` of somebody else is found first. In a checkout, `warren/__init__.py` loads it.
"""

from __future__ import annotations

import sys
from importlib.machinery import ModuleSpec, PathFinder

# Each start of Python pays for what is imported here, and `importlib.abc` and `typing` are large.
TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Sequence
    from importlib.abc import Loader
    from types import CodeType, ModuleType
else:
    Loader = object

MOVED = {
    "warren.components.broker": "warren.components.rabbitmq.broker",
    "warren.components.certificates": "warren.components.rabbitmq.certificates",
    "warren.components.context": "warren.components.shared.context",
    "warren.components.cross_region": "warren.components.legacy.region",
    "warren.components.document_size": "warren.components.regions.document_size",
    "warren.components.joining": "warren.components.legacy.region",
    "warren.components.kubernetes": "warren.components.shared.kubernetes",
    "warren.components.links": "warren.components.link_definitions",
    "warren.components.region": "warren.components.legacy.region",
    "warren.scaffold": "warren.setup.new_project",
}
"""Today's name of each module that a release's docs, examples or workflows name, with its submodules."""

_OLD = "components"


def alias_components() -> None:
    """Makes `components` and its modules other names of those of `warren.components`."""
    from importlib import import_module

    # Before the path's own finder, which would load the modules a second time.
    sys.meta_path.insert(0, _Modules())
    sys.modules[_OLD] = import_module(f"warren.{_OLD}")


class _Same(Loader):
    """Gives a module under its old name: the same object, so that its classes are the same."""

    def __init__(self, name: str) -> None:
        self._name = name

    def create_module(self, spec: ModuleSpec) -> ModuleType:  # noqa: ARG002 - the protocol's
        from importlib import import_module

        module = import_module(self._name)
        self._own = module.__spec__
        return module

    def exec_module(self, module: ModuleType) -> None:
        module.__spec__ = self._own

    def get_code(self, _old_name: str) -> CodeType:
        """Returns what `python -m` runs."""
        source = f"import runpy; runpy.run_module({self._name!r}, run_name='__main__')"
        return compile(source, self._name, "exec")


class _Package:
    """Asked last, when nobody else has a package of this name."""

    def find_spec(self, fullname: str, *_place: object) -> ModuleSpec | None:
        if fullname != _OLD:
            return None
        # Before the path's own finder, which would load the modules below it a second time.
        sys.meta_path.insert(0, _Modules())
        return ModuleSpec(fullname, _Same(f"warren.{_OLD}"))


class _Modules:
    """Asked first, once `components` is the one of `warren`."""

    def find_spec(self, fullname: str, *_place: object) -> ModuleSpec | None:
        is_old = fullname.startswith(f"{_OLD}.")
        return ModuleSpec(fullname, _Same(f"warren.{fullname}")) if is_old else None


class _Moved:
    """Asked first for the modules of `MOVED`, and for those below them."""

    def find_spec(
        self, fullname: str, path: Sequence[str] | None, *_target: object
    ) -> ModuleSpec | None:
        if fullname in MOVED:
            # `warren plan --against` loads an earlier release, which has the module itself.
            own = PathFinder.find_spec(fullname, path)
            return None if own and own.origin else ModuleSpec(fullname, _Same(MOVED[fullname]))
        parent, _, name = fullname.rpartition(".")
        today = getattr(sys.modules.get(parent), "__name__", parent)
        if parent in MOVED and today != parent:
            return ModuleSpec(fullname, _Same(f"{today}.{name}"))
        return None


sys.meta_path.insert(0, _Moved())
sys.meta_path.append(_Package())
