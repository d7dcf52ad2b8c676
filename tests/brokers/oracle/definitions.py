"""Draws the steps that make, change and delete definitions which no message passes."""

from __future__ import annotations

import base64

from tests.brokers.oracle.dice import Dice, Step, build_step

_PATTERNS = (".*", "", "^größe/")
_EXCHANGE_TYPES = ("direct", "fanout", "topic", "headers", "x-consistent-hash")
_USER_TAGS = ("management", "monitoring", "policymaker", "impersonator")


class Definitions:
    """The names of its vhosts, users and global parameters begin with the prefix."""

    def __init__(self, dice: Dice, prefix: str) -> None:
        self.dice, self.prefix = dice, prefix
        self.has_streams = dice.is_hit()
        # A stream never starts if its name and its vhost's do not fit into one directory's name.
        self.longest_name = 110 if self.has_streams else 255
        self.vhost, self.spare_vhost, self.user = (
            dice.draw_name(prefix + name, self.longest_name) for name in ("main", "spare", "user")
        )
        self.exchange, self.queue, self.policy = (
            dice.draw_name(name, self.longest_name) for name in ("side", "idle", "policy")
        )
        self._paths: set[tuple[str, ...]] = set()
        self._bindings: list[tuple] = []

    def draw_change(self) -> list[Step]:
        return self.dice.pick_one(
            self.change_vhost,
            self._change_spare_vhost,
            self._change_protection,
            self._change_vhost_limit,
            self._change_user,
            self._change_user_limit,
            self._change_permissions,
            self._change_topic_permissions,
            self._change_policy,
            self._replace_exchange,
            self._replace_queue,
            self._change_binding,
            self._add_regional_object,
        )()

    def change_object(self, *path: str, **body) -> list[Step]:
        """Puts an object, or now and then deletes one that was put before."""
        if path in self._paths and self.dice.is_hit(0.4):
            self._paths.remove(path)
            return [build_step("send_request", "DELETE", path)]
        self._paths.add(path)
        return [build_step("send_request", "PUT", path, body)]

    def change_vhost(self) -> list[Step]:
        return [build_step("send_request", "PUT", ("vhosts", self.vhost), self._draw_metadata())]

    def _draw_metadata(self) -> dict:
        return {
            "description": self.dice.pick_one("", self.dice.draw_name("about")),
            "tags": ",".join(self.dice.draw_words()),
            "default_queue_type": self.dice.pick_one(
                "classic", "quorum", *["stream"] * self.has_streams
            ),
        }

    def _change_spare_vhost(self) -> list[Step]:
        return self.change_object("vhosts", self.spare_vhost, **self._draw_metadata())

    def _change_protection(self) -> list[Step]:
        path = ("vhosts", self.vhost, "deletion", "protection")
        self._paths ^= {path}
        return [build_step("send_request", "POST" if path in self._paths else "DELETE", path, {})]

    def _change_vhost_limit(self) -> list[Step]:
        limit = self.dice.pick_one("max-connections", "max-queues")
        value = self.dice.randint(100, 999)
        return self.change_object("vhost-limits", self.vhost, limit, value=value)

    def _change_user(self) -> list[Step]:
        algorithm, size = self.dice.pick_one(("sha256", 36), ("sha512", 68), ("md5", 20))
        tags = self.dice.sample(_USER_TAGS, self.dice.randint(0, 2)) + self.dice.draw_words()
        return self.change_object(
            "users",
            self.user,
            password_hash=base64.b64encode(self.dice.randbytes(size)).decode(),
            hashing_algorithm=f"rabbit_password_hashing_{algorithm}",
            tags=tags,
        )

    def _ensure_user(self) -> list[Step]:
        return [] if ("users", self.user) in self._paths else self._change_user()

    def _change_user_limit(self) -> list[Step]:
        path = ("user-limits", self.user, self.dice.pick_one("max-connections", "max-channels"))
        return self._ensure_user() + self.change_object(*path, value=self.dice.pick_one(0, 1, 50))

    def _change_permissions(self) -> list[Step]:
        body = {right: self.dice.choice(_PATTERNS) for right in ("configure", "write", "read")}
        path = ("permissions", self.vhost, self.user)
        return self._ensure_user() + self.change_object(*path, **body)

    def _change_topic_permissions(self) -> list[Step]:
        body = {right: self.dice.choice(_PATTERNS) for right in ("write", "read")}
        body["exchange"] = self.dice.pick_one("amq.topic", "amq.rabbitmq.trace")
        path = ("topic-permissions", self.vhost, self.user)
        return self._ensure_user() + self.change_object(*path, **body)

    def _change_policy(self) -> list[Step]:
        kind, target, definition = self.dice.pick_one(
            ("policies", "exchanges", {"alternate-exchange": self.dice.draw_name("other")}),
            ("policies", "all", {"max-length": self.dice.randint(1, 9)}),
            ("operator-policies", "classic_queues", {"max-length": self.dice.randint(1, 9)}),
        )
        body = {
            "pattern": self.dice.pick_one("^side", "^idle"),
            "apply-to": target,
            "priority": self.dice.randint(-5, 5),
            "definition": definition,
        }
        return self.change_object(kind, self.vhost, self.policy, **body)

    def _replace_object(self, *path: str, **body) -> list[Step]:
        return [build_step("send_request", "DELETE", path), *self.change_object(*path, **body)]

    def _replace_exchange(self) -> list[Step]:
        return self._replace_object(
            "exchanges",
            self.vhost,
            self.exchange,
            type=self.dice.choice(_EXCHANGE_TYPES),
            durable=self.dice.is_hit(0.7),
            auto_delete=self.dice.is_hit(0.3),
            internal=self.dice.is_hit(0.3),
            arguments=self.dice.pick_items({"alternate-exchange": "other", "note": [1, "größe"]}),
        )

    def _replace_queue(self) -> list[Step]:
        """A queue without a type gets the vhost's default."""
        arguments = self.dice.pick_items({"x-queue-type": "classic", "note": self.dice.draw_word()})
        path = ("queues", self.vhost, self.queue)
        return self._replace_object(*path, durable=True, arguments=arguments)

    def _change_binding(self) -> list[Step]:
        if self._bindings and self.dice.is_hit(0.4):
            return [build_step("call_method", *self._bindings.pop())]
        kind, destination, source, key = self.dice.pick_one(
            ("queue", self.queue, "amq.headers", self.dice.draw_name("")),
            ("exchange", self.exchange, "amq.direct", self.dice.draw_name("")),
            # For a consistent-hash exchange a key is a weight.
            ("exchange", "amq.fanout", self.exchange, "2"),
        )
        steps = []
        if kind == "queue" and ("queues", self.vhost, self.queue) not in self._paths:
            steps = self._replace_queue()
        if kind == "exchange" and ("exchanges", self.vhost, self.exchange) not in self._paths:
            steps = self._replace_exchange()
        arguments = self.dice.pick_items({"x-match": "any", "größe": 2**40, "flag": True})
        self._bindings.append((f"{kind}_unbind", destination, source, key, arguments))
        return [*steps, build_step("call_method", f"{kind}_bind", *self._bindings[-1][1:])]

    def _add_regional_object(self) -> list[Step]:
        name = self.prefix + self.dice.draw_word()
        classic = {"durable": True, "arguments": {"x-queue-type": "classic"}}
        path, body = self.dice.pick_one(
            (("users", name), {"password_hash": "", "tags": "administrator"}),
            (("global-parameters", name), {"value": self.dice.draw_word()}),
            (("queues", self.vhost, name), classic | {"auto_delete": True}),
        )
        return self.change_object(*path, **body)
