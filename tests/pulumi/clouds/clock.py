"""Lets the minutes pass at once that a new GKE cluster waits for Google's IAM.

Python loads a copy of this module as `sitecustomize`.
"""

import asyncio

_LONG_SECONDS = 120
_sleep = asyncio.sleep


async def skip_long_sleep(delay, result=None):
    return await _sleep(0 if delay > _LONG_SECONDS else delay, result)


if __name__ == "sitecustomize":
    asyncio.sleep = skip_long_sleep
