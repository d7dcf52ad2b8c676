"""Checks and matches the regular expressions of a stack file as RabbitMQ does.

RabbitMQ searches with Erlang's `re`, which is PCRE (PCRE2 from OTP 28 on); here it is Python's. Only syntax
that all of them read alike is accepted, so that a plan is right about what brokers match. All of them
backtrack, so `^(a+)+$` can take very long: RabbitMQ gives up after some steps and reports no match (`re`,
match_limit). Here a timeout refuses such a pattern.

RabbitMQ compares bytes, not characters: in `[éè]` and `é+`, the brackets and the plus are for single bytes of
these letters. Write `(é|è)` and `(é)+`.
"""

from __future__ import annotations

import functools
import re
import warnings
from collections.abc import Iterable, Iterator

import regex

from warren.components.settings.rabbitmq.names import MAX_PATTERN_BYTES as LONGEST_BYTES
from warren.components.settings.validation.model import Finding, InvalidValueError, Loc

MATCH_TIMEOUT_SECONDS = 0.25
"""Timeout for one name, in CPU time of this process. Usual patterns take microseconds."""

MAX_GROUP_DEPTH = 20
"""Nested groups; Python's parsers recurse for each."""

MAX_REPETITIONS = 255
"""Largest count in braces: names have 255 bytes (AMQP, short string)."""

MAX_EXPANDED_LENGTH = 30_000
"""Characters of a pattern with its repetitions written out: PCRE allows 64 KiB, at about two bytes each."""

_SET = 16
"""Characters that a set in brackets counts for: PCRE stores 32 bytes for each."""

TOPIC_VARIABLES = ("{username}", "{vhost}", "{client_id}")
"""RabbitMQ replaces these texts in a topic permission before each match (`expand_topic_permission/2` of
`rabbit_auth_backend_internal`). Only MQTT connections have a client ID."""

_VARIABLE = "|".join(map(re.escape, TOPIC_VARIABLES))

_PART = re.compile(
    r"(?P<escape>\\.)"
    r"|(?P<set>\[\^?\]?(?:\\.|[^\]\\])*\])"
    r"|(?P<open>\((?:\?(?:[:=!>]|<[=!]|[ims]+[:)])?)?)"
    r"|(?P<close>\))"
    r"|(?P<count>\{(?P<least>\d+)(?:,(?P<most>\d*))?\})"
    rf"|(?P<variable>{_VARIABLE})"
    r"|.",
    re.DOTALL,
)


def find_pattern_error(pattern: str, *, has_variables: bool = False) -> str | None:
    """Returns why a pattern is refused, and what to write; None if it is valid.

    Args:
        has_variables: whether it is a topic permission, which may have `TOPIC_VARIABLES`.
    """
    shown = f"'{pattern}'" if len(pattern) <= 60 else f"'{pattern[:60]}...'"
    reason = next(_find_unportable_syntax(pattern, has_variables=has_variables), None)
    if reason is not None:
        return f"{shown} {reason}"
    size = len(pattern.encode())
    if size > LONGEST_BYTES:
        return (
            f"{shown} has {size} bytes, and RabbitMQ allows {LONGEST_BYTES}; write common "
            "parts of the names once"
        )
    try:
        with warnings.catch_warnings():
            # Syntax that later Python versions read differently, as PCRE already does.
            warnings.simplefilter("error", FutureWarning)
            re.compile(pattern)
        regex.compile(pattern)
    except FutureWarning:
        return (
            f"{shown} has an ambiguous set in brackets; escape each literal [ - & ~ | in it with \\"
        )
    except (re.error, regex.error) as error:
        return f"{shown} is not a valid regular expression: {error}"
    except OverflowError, RecursionError:
        return f"{shown} is too large a regular expression; write a simpler one"
    return None


def _find_unportable_syntax(pattern: str, *, has_variables: bool) -> Iterator[str]:
    """Yields syntax that the engines read differently, and patterns that exceed their limits."""
    for part in _PART.finditer(pattern):
        text = part[0]
        if text == "(?":
            yield (
                "has an unsupported kind of group; write (...), (?:...), (?=...), (?!...), "
                "(?<=...) or (?<!...)"
            )
        elif part["escape"] and text[1] in "uUNv":
            yield (
                f"has the escape {text}, which RabbitMQ reads differently; write the character "
                "itself"
            )
        elif part["variable"] and not has_variables:
            yield (
                f"has {text}, which RabbitMQ replaces only in topic permissions; write the name "
                "itself"
            )
        elif text == "{" and has_variables:
            yield (
                "has a brace that is neither a variable nor a quantifier; write one of "
                f"{', '.join(TOPIC_VARIABLES)}, or {{2,5}} for a quantifier, or [{{] for a brace"
            )
        elif text == "{":
            yield (
                "has a brace that is not a quantifier; write {2} or {2,5} for a quantifier, \\{ "
                "for a brace"
            )
        elif part["set"] and "[" in re.sub(r"\\.", "", text[1:], flags=re.DOTALL):
            yield (
                "has a [ within brackets; write \\[ for the character, and a-zA-Z0-9 for classes "
                "such as [:alnum:]"
            )
        elif part["count"] and _repetition_count(part) > MAX_REPETITIONS:
            yield f"repeats more than {MAX_REPETITIONS} times, the maximum length of a name; write * or +"
    yield from _find_size_errors(pattern)


def find_escaped_variable(pattern: str) -> str | None:
    """Returns a variable that a topic permission has behind a backslash, where it does not work."""
    escaped = (part for part in _PART.finditer(pattern) if part[0] == "\\{")
    rests = (pattern[part.start() + 1 :].replace("\\}", "}") for part in escaped)
    return next((name for rest in rests for name in TOPIC_VARIABLES if rest.startswith(name)), None)


def _repetition_count(part: re.Match[str]) -> int:
    return int((part["most"] or part["least"])[:9])


def _find_size_errors(pattern: str) -> Iterator[str]:
    # Characters of each open group, and of the part that a quantifier would repeat.
    sizes, last = [0], 0
    for part in _PART.finditer(pattern):
        if part["open"]:
            if not part[0].endswith(")"):  # (?i) opens nothing
                sizes.append(0)
            last = 0
        elif part["close"]:
            last = (sizes.pop() if len(sizes) > 1 else 0) + 4
            sizes[-1] += last
        elif part["count"]:
            sizes[-1] += last * max(_repetition_count(part) - 1, 0)
        else:
            last = _SET if part["set"] else 1
            sizes[-1] += last
        if len(sizes) > MAX_GROUP_DEPTH:
            yield f"has more than {MAX_GROUP_DEPTH} nested groups; write fewer"
        if max(sizes) > MAX_EXPANDED_LENGTH:
            yield (
                f"is longer than {MAX_EXPANDED_LENGTH} characters with its repetitions written out; write a "
                "simpler one"
            )


# Large enough for 100 policies and 5,000 queues, which several rules match in turn.
@functools.lru_cache(maxsize=2**19)
def _search_with_timeout(pattern: str, name: str) -> bool | None:
    """Returns whether the pattern matches the name; None after a timeout.

    Cached, so that a run waits once and always gets the same answer.
    """
    try:
        found = _compile_for_bytes(pattern).search(_as_latin1(name), timeout=MATCH_TIMEOUT_SECONDS)
    except TimeoutError:
        return None
    return found is not None


@functools.lru_cache(maxsize=4096)
def _compile_for_bytes(pattern: str) -> regex.Pattern[str]:
    """A look-up in the package's own cache takes several times as long as a search."""
    return regex.compile(_as_latin1(pattern))


def _as_latin1(text: str) -> str:
    """Returns a character for each byte, as RabbitMQ reads patterns and names (`rabbit_re.erl`, without
    `unicode`; its letters are those of Latin-1)."""
    return text.encode().decode("latin-1")


def matches_pattern(pattern: str, name: str) -> bool:
    """Returns whether the pattern matches the name in RabbitMQ.

    Raises:
        InvalidValueError: it takes too long, which `validate_match_time` reports with the pattern's key.
    """
    is_match = _search_with_timeout(pattern, name)
    if is_match is None:
        raise InvalidValueError(pattern)
    return is_match


def may_match_pattern(pattern: str, name: str) -> bool:
    """Returns whether the pattern matches the name, or takes too long to tell."""
    return _search_with_timeout(pattern, name) is not False


def validate_match_time(loc: Loc, pattern: str, names: Iterable[str]) -> Iterator[Finding]:
    """Reports a pattern that takes too long to match one of the names."""
    slow = next((name for name in names if _search_with_timeout(pattern, name) is None), None)
    if slow is not None:
        yield (
            loc,
            f"'{pattern}' takes more than {MATCH_TIMEOUT_SECONDS:g} s to match '{slow}'; remove "
            "nested repetitions",
        )
