"""The pictures of the docs, made of what the program itself says and draws.

    python -m scripts.pictures status                       what `warren status` tells of the stack dev
    python -m scripts.pictures page estate.html dashboard   the beginning of a page, light and dark

They are written to docs/pictures. Pages are drawn by the Chromium on PATH, and made small by pngquant
(Debian's packages chromium and pngquant).
"""

from __future__ import annotations

import argparse
import io
import os
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

from rich.console import Console
from rich.terminal_theme import TerminalTheme
from rich.text import Text

from warren.cli.terminal import wrap_and_colour

FOLDER = Path(__file__).resolve().parents[1] / "docs" / "pictures"
WIDTH, HEIGHT = 1000, 800
"""Pixels of a page that are shown: as wide as the manual is read."""
BROWSERS = ("chromium", "chromium-browser", "google-chrome")
"""Chromium's names on different systems."""
SCHEMES = {"dark": 0, "light": 1}
"""Chromium's numbers of what the reader's system prefers."""

_THEME = TerminalTheme(
    (22, 27, 34),
    (230, 237, 243),
    [
        (72, 79, 88),
        (255, 123, 114),
        (63, 185, 80),
        (210, 153, 34),
        (88, 166, 255),
        (188, 140, 255),
        (57, 197, 207),
        (177, 186, 196),
    ],
)
_SVG = """\
<svg viewBox="0 0 {width} {height}" xmlns="http://www.w3.org/2000/svg">
<style>
.{unique_id}-matrix {{ font: {char_height}px/{line_height}px ui-monospace, SFMono-Regular, Menlo, Consolas,
  "DejaVu Sans Mono", monospace; }}
.{unique_id}-title {{ font: 18px system-ui, sans-serif; }}
{styles}
</style>
<defs><clipPath id="{unique_id}-clip-terminal">
<rect x="0" y="0" width="{terminal_width}" height="{terminal_height}"/></clipPath>
{lines}</defs>
{chrome}
<g transform="translate({terminal_x}, {terminal_y})" clip-path="url(#{unique_id}-clip-terminal)">
{backgrounds}<g class="{unique_id}-matrix">{matrix}</g></g>
</svg>
"""
"""rich's own template would load its font from a third party's server."""


def render_terminal(text: str, title: str) -> str:
    """Renders text as a dark terminal window in SVG."""
    width = max(map(len, text.splitlines())) + 1
    console = Console(record=True, width=width, file=io.StringIO())
    console.print(Text.from_ansi(wrap_and_colour(text, width, colour=True)), soft_wrap=True)
    return console.export_svg(title=title, theme=_THEME, code_format=_SVG, unique_id="status")


def run_browser(page: Path, *options: str) -> str:
    """Opens an HTML file in a headless Chromium with these options, and returns its output."""
    executable = next(filter(None, map(shutil.which, BROWSERS)), None)
    if executable is None:
        sys.exit(f"None of {', '.join(BROWSERS)} is on PATH. Install Debian's package chromium.")
    with tempfile.TemporaryDirectory() as profile:
        command = [
            executable,
            "--headless", "--disable-gpu", "--disable-quic", "--no-first-run", "--disable-sync",
            "--disable-background-networking", "--disable-component-update", "--hide-scrollbars",
            # It does not start as root otherwise.
            *(["--no-sandbox"] if os.geteuid() == 0 else []),
            f"--user-data-dir={profile}",
            *options,
            page.resolve().as_uri(),
        ]  # fmt: skip
        return subprocess.run(
            command, check=True, capture_output=True, text=True, timeout=120
        ).stdout


def _draw_status(stack: str) -> None:
    done = subprocess.run(
        [sys.executable, "-m", "warren", "status", "--stack", stack],
        capture_output=True,
        text=True,
        check=False,
    )
    if not done.stdout:
        sys.exit(done.stderr)
    (FOLDER / "status.svg").write_text(
        render_terminal(done.stdout, "warren status --watch"), "utf-8"
    )


def _draw_page(file: Path, name: str, height: int) -> None:
    for scheme, number in SCHEMES.items():
        picture = FOLDER / f"{name}-{scheme}.png"
        run_browser(
            file,
            f"--blink-settings=preferredColorScheme={number}",
            f"--window-size={WIDTH},{height}",
            "--force-device-scale-factor=2",
            f"--screenshot={picture}",
        )
        small = ["pngquant", "--force", "--strip", "--speed", "1", "--output", str(picture), "64"]
        subprocess.run([*small, str(picture)], check=True)


def main() -> None:
    """Writes what the command line names."""
    parser = argparse.ArgumentParser(description=(__doc__ or "").partition("\n")[0])
    commands = parser.add_subparsers(dest="what", required=True)
    status = commands.add_parser("status")
    status.add_argument("--stack", default="dev")
    page = commands.add_parser("page")
    page.add_argument("file", type=Path)
    page.add_argument("name")
    page.add_argument("--height", type=int, default=HEIGHT)
    given = parser.parse_args()
    FOLDER.mkdir(exist_ok=True)
    if given.what == "status":
        _draw_status(given.stack)
    else:
        _draw_page(given.file, given.name, given.height)


if __name__ == "__main__":
    main()
