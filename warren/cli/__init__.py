"""The command line: options, prompts and output, one module a command. Other packages do the work."""

import signal
import sys
import threading
from importlib.util import find_spec
from types import FrameType

RESEND_DELAY_SECONDS = 0.01


def main() -> None:
    # Locks, files' owners and signals are those of POSIX.
    if find_spec("fcntl") is None:
        print(
            "warren: the command needs Linux or macOS. On Windows, run it in WSL.", file=sys.stderr
        )
        sys.exit(2)
    sys.unraisablehook = _resend_dropped_interrupt
    interrupted = _watch_for_interrupt()
    try:
        from warren.cli.app import run

        if interrupted.is_set():  # a library that was loading has caught it
            signal.raise_signal(signal.SIGINT)
        run(interrupted)
    except KeyboardInterrupt:
        # Also while modules are loaded, which takes as long as a plan of a small stack.
        print("warren: interrupted; run the same command again to go on.", file=sys.stderr)
        sys.exit(130)


def _watch_for_interrupt() -> threading.Event:
    """Returns an event that Ctrl-C sets: an interrupted library may raise another error instead."""
    interrupted = threading.Event()
    if signal.getsignal(signal.SIGINT) is signal.default_int_handler:

        def interrupt(number: int, frame: FrameType | None) -> None:
            interrupted.set()
            signal.default_int_handler(number, frame)

        signal.signal(signal.SIGINT, interrupt)
    return interrupted


def _resend_dropped_interrupt(ignored: sys.UnraisableHookArgs) -> None:
    """Sends a Ctrl-C again that Python dropped because it was raised where nobody can catch it.

    Each `import` ends in such a place (a weak reference's callback), so that an interruption was lost now
    and then while modules were loaded.
    """
    if issubclass(ignored.exc_type, KeyboardInterrupt):
        # By a signal: nothing else wakes a thread that sleeps.
        main_thread = threading.main_thread().ident or 0
        threading.Timer(
            RESEND_DELAY_SECONDS, signal.pthread_kill, (main_thread, signal.SIGINT)
        ).start()
    else:
        sys.__unraisablehook__(ignored)
