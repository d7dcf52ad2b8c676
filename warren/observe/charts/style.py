"""The pages' style sheet, which follows the reader's light or dark mode and screen width.

Lines use Okabe and Ito's palette for colour-blind readers, in a lighter and a darker variant.
"""

from __future__ import annotations

MAX_LINES = 8
"""A chart has one colour for each of this many lines."""

_LIGHT = ("#0063a3", "#b85c00", "#00795a", "#a8437f", "#7a5c00", "#2b8fc4", "#c8322b", "#5b5b5b")
_DARK = ("#56b4e9", "#e69f00", "#2fc79c", "#e08fc0", "#f0e442", "#8fb8ff", "#ff7f6e", "#bdbdbd")


def _colour_variables(values: tuple[str, ...]) -> str:
    return " ".join(f"--line-{number}: {value};" for number, value in enumerate(values))


_PER_LINE = "\n".join(
    f".color-{number} .line, .key-{number} {{ stroke: var(--line-{number}); "
    f"background: var(--line-{number}); }}"
    for number in range(MAX_LINES)
)

STYLE = f"""
:root {{ color-scheme: light dark; --page: #f6f7f8; --card: #fff; --text: #1c2126; --soft: #59636e;
  --rule: #dfe3e8; --good: #14703c; --odd: #8a5a00; --bad: #b3261e; {_colour_variables(_LIGHT)} }}
@media (prefers-color-scheme: dark) {{ :root {{ --page: #14171a; --card: #1d2226; --text: #e8ebee;
  --soft: #a3adb7; --rule: #343b42; --good: #5fd08f; --odd: #f0b64a; --bad: #ff8a80;
  {_colour_variables(_DARK)} }} }}
* {{ box-sizing: border-box; }}
body {{ margin: 0 auto; max-width: 1240px; padding: 16px; background: var(--page); color: var(--text);
  font: 15px/1.45 system-ui, "Segoe UI", "DejaVu Sans", sans-serif; }}
h1 {{ font-size: 24px; margin: 0; }} h2 {{ font-size: 20px; margin: 36px 0 0; }}
h3 {{ font-size: 16px; margin: 20px 0 8px; }}
h4 {{ font-size: 14px; margin: 0; font-weight: 600; }}
p {{ margin: 2px 0 0; color: var(--soft); }}
nav {{ display: flex; flex-wrap: wrap; gap: 4px 16px; margin-top: 12px; }}
a {{ color: var(--line-0); }}
.cards {{ display: grid; gap: 12px; grid-template-columns: repeat(24, minmax(0, 1fr)); }}
.card {{ background: var(--card); border: 1px solid var(--rule); border-radius: 8px; padding: 12px;
  min-width: 0; }}
.card p {{ font-size: 12.5px; }}
.numbers {{ display: flex; flex-wrap: wrap; gap: 8px 24px; margin: 8px 0 4px; }}
.numbers div {{ min-width: 0; }}
.numbers b {{ display: block; font-size: 21px; line-height: 1.25; }}
.numbers span, .keys {{ font-size: 12.5px; color: var(--soft); overflow-wrap: anywhere; }}
.good b {{ color: var(--good); }} .odd b {{ color: var(--odd); }} .bad b {{ color: var(--bad); }}
.none {{ color: var(--soft); }}
.card .none {{ padding: 12px 0; }}
.keys {{ display: flex; flex-wrap: wrap; gap: 2px 14px; list-style: none; margin: 4px 0; padding: 0; }}
.keys i {{ display: inline-block; width: 14px; height: 3px; margin: 0 6px 3px 0; border-radius: 2px; }}
.keys em {{ font-style: normal; color: var(--text); margin-left: 6px; }}
svg {{ display: block; width: 100%; height: auto; margin-top: 6px; }}
svg text {{ font-family: inherit; font-size: 13px; fill: var(--soft); }}
svg .axis.y text {{ text-anchor: end; }} svg .axis.x text {{ text-anchor: middle; }}
svg rect.background {{ fill: none; }}
svg .guides path, svg .axis > path {{ stroke: var(--rule); fill: none; }}
svg .line {{ fill: none; stroke-width: 2; stroke-linejoin: round; }}
svg .axis .line {{ stroke-width: 1; }}
svg .text-overlay, svg .tooltip, svg .legends, svg desc {{ display: none; }}
{_PER_LINE}
@media (max-width: 760px) {{ body {{ padding: 10px; }}
  .card {{ grid-column: span 24 !important; }} .card.small {{ grid-column: span 12 !important; }} }}
"""
