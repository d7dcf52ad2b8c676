"""Asks basedpyright's language server what an editor would show."""

import contextlib
import itertools
import json
import subprocess
import sys
from pathlib import Path


class Editor:
    """One open file. A position is given as the text in front of the cursor."""

    def __init__(self, server, file):
        self._server = server
        self._uri = file.as_uri()
        self._text = file.read_text("utf-8")
        self._ids = itertools.count(1)
        folders = [{"uri": file.parent.as_uri(), "name": "project"}]
        self._ask("initialize", {"capabilities": {}, "workspaceFolders": folders})
        self._send(method="initialized", params={})
        self._send(method="workspace/didChangeConfiguration", params={"settings": {}})
        document = {"uri": self._uri, "languageId": "python", "version": 1, "text": self._text}
        self._send(method="textDocument/didOpen", params={"textDocument": document})

    def read_hover(self, before):
        return self._ask("textDocument/hover", self._locate(before))["contents"]["value"]

    def list_completions(self, before):
        answer = self._ask("textDocument/completion", self._locate(before))
        return {item["label"] for item in answer["items"]}

    def _locate(self, before):
        lines = self._text[: self._text.index(before) + len(before)].split("\n")
        position = {"line": len(lines) - 1, "character": len(lines[-1])}
        return {"textDocument": {"uri": self._uri}, "position": position}

    def _ask(self, method, params):
        request = next(self._ids)
        self._send(id=request, method=method, params=params)
        while True:
            message = self._receive()
            if "method" not in message and message["id"] == request:
                return message["result"]

    def _send(self, **message):
        body = json.dumps({"jsonrpc": "2.0", **message}).encode()
        self._server.stdin.write(b"Content-Length: %d\r\n\r\n%s" % (len(body), body))
        self._server.stdin.flush()

    def _receive(self):
        length = int(self._server.stdout.readline().removeprefix(b"Content-Length:"))
        self._server.stdout.readline()
        return json.loads(self._server.stdout.read(length))


@contextlib.contextmanager
def open_in_editor(python, directory, text):
    environment = python.parents[1]
    config = {"venvPath": str(environment.parent), "venv": environment.name}
    (directory / "pyrightconfig.json").write_text(json.dumps(config), "utf-8")
    file = directory / "program.py"
    file.write_text(text, "utf-8")
    command = [Path(sys.executable).with_name("basedpyright-langserver"), "--stdio"]
    # The server ends when its input is closed.
    with subprocess.Popen(
        command, cwd=directory, stdin=subprocess.PIPE, stdout=subprocess.PIPE
    ) as server:
        yield Editor(server, file)
