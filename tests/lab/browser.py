"""A headless Chromium, steered by WebDriver. It resolves no name, so it reaches only 127.0.0.1."""

from __future__ import annotations

import contextlib
import re
import shutil
import subprocess
from collections.abc import Generator
from typing import Any

import urllib3

from tests.support.patience import PATIENCE

_ARGUMENTS = (
    "--headless",
    "--no-sandbox",  # it does not start as root otherwise
    "--disable-dev-shm-usage",
    "--disable-background-networking",
    "--no-proxy-server",
    "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1",
)


class Browser:
    """One window. Elements are named by CSS selectors, and are waited for."""

    def __init__(self, driver: str) -> None:
        self._url = f"{driver}/session"
        wanted = {"goog:chromeOptions": {"args": _ARGUMENTS}}
        wanted["timeouts"] = {"implicit": int(PATIENCE * 1000)}
        self._url += "/" + self._send("", capabilities={"alwaysMatch": wanted})["sessionId"]

    def visit(self, url: str) -> None:
        self._send("/url", url=url)

    def type(self, selector: str, text: str) -> None:
        self._send(f"{self._find(selector)}/value", text=text)

    def click(self, selector: str) -> None:
        self._send(f"{self._find(selector)}/click")

    def read(self, selector: str) -> str:
        """Returns an element's visible text."""
        return self._send(f"{self._find(selector)}/text", "GET")

    def close(self) -> None:
        self._send("", "DELETE")

    def _find(self, selector: str) -> str:
        (element,) = self._send("/element", using="css selector", value=selector).values()
        return f"/element/{element}"

    def _send(self, path: str, method: str = "POST", **body: Any) -> Any:
        content = body if method == "POST" else None
        answer = urllib3.request(method, self._url + path, json=content, timeout=2 * PATIENCE)
        assert answer.status == 200, (body, answer.json()["value"]["message"])
        return answer.json()["value"]


@contextlib.contextmanager
def open_browser() -> Generator[Browser]:
    assert shutil.which("chromedriver"), "install Debian's package chromium-driver"
    command = ["chromedriver", "--port=0"]
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as driver:
        try:
            started = (re.search(r"successfully on port (\d+)", line) for line in driver.stdout)
            port = next(filter(None, started))[1]
            with contextlib.closing(Browser(f"http://127.0.0.1:{port}")) as browser:
                yield browser
        finally:
            driver.terminate()
