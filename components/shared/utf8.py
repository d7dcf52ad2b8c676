"""A filter for RabbitMQ's metrics of queues, which one name that is not UTF-8 makes unreadable as a whole."""

UTF8_PATTERN = (
    r"(?-i)^(?:[\x00-\x7F]++|(?:[\xC2-\xDF]|\xE0[\xA0-\xBF]|\xED[\x80-\x9F]|"
    r"(?:[\xE1-\xEC\xEE\xEF]|\xF0[\x90-\xBF]|[\xF1-\xF3][\x80-\xBF]|\xF4[\x80-\x8F])[\x80-\xBF])"
    r"[\x80-\xBF])*+\z"
)
"""Matches the bytes of UTF-8, in Erlang's syntax."""
