"""Pulumi's Outputs need an event loop. A new process has none, and neither has one after `asyncio.run`."""

import asyncio


def ensure_event_loop() -> None:
    try:
        asyncio.get_event_loop()
    except RuntimeError:
        asyncio.set_event_loop(asyncio.new_event_loop())
