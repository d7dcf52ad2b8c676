"""What both engines advise about a cluster that does not answer."""

from __future__ import annotations

from warren.project.suggestions import suggest_command


def advise_unreachable(*, is_down: bool) -> str:
    """Advises dr.lost. Only a run of `down` is told of its option, which deletes the surviving regions."""
    lost = "If its region is lost, add it to dr.lost to skip it."
    if not is_down:
        return f"{lost} It must be declared under warren:regions for that."
    return (
        f"{lost} If it is gone for good, run `{suggest_command('warren down --skip-unreachable')}`: that "
        "removes its resources from the state, and deletes all other regions."
    )
