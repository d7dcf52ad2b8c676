"""A Kubernetes API server for tests: server-side apply, and objects that become ready at once."""

import copy
import json
import threading
from urllib.parse import parse_qs, urlsplit

from tests.support.loopback import BurstServer, JsonHandler


def list_fields(value):
    """Returns the `fieldsV1` of an applied object, in which each list counts as one field."""
    fields = value.items() if isinstance(value, dict) else ()
    return {f"f:{key}": list_fields(item) for key, item in fields}


def has_conflict(fields, live, body):
    """Returns whether an apply would change one of a manager's fields."""
    if not fields:
        return live != body
    return any(
        has_conflict(below, live.get(key[2:]), body[key[2:]])
        for key, below in fields.items()
        if key[2:] in body
    )


def describe_conflict(live, body):
    for entry in live["metadata"]["managedFields"]:
        if entry["manager"] != "warren" and has_conflict(entry["fieldsV1"], live, body):
            part = f' with subresource "{entry["subresource"]}"' if "subresource" in entry else ""
            return f'Apply failed with 1 conflict: conflict with "{entry["manager"]}"{part}'
    return ""


def describe_immutable_change(old, new):
    if new["kind"] == "Job" and old.get("spec") != new["spec"]:
        return "spec.template: field is immutable"
    if old.get("immutable") and old["data"] != new["data"]:
        return "data: Forbidden: field is immutable when `immutable` is set"
    if old.get("reclaimPolicy", new.get("reclaimPolicy")) != new.get("reclaimPolicy"):
        return "reclaimPolicy: Forbidden: updates to reclaimPolicy are forbidden."
    return ""


class ApiServer:
    """Objects by path; `requests` has every request that may change something, `looked` the paths of the
    others. Of a kind it lists `listed` objects at most; None: it lets nobody list them. `pods` are those of
    every workload, `logs` what they said, by name."""

    def __init__(self) -> None:
        self.objects = {}
        self.requests: list[tuple[str, str]] = []
        self.looked: list[str] = []
        self.fail_jobs = False
        self.never_ready = False
        self.identity: str | None = "uid-of-the-cluster"
        self.listed: int | None = 500
        self.pods = []
        self.logs: dict[str, str] = {}
        self._version = 0
        self._lock = threading.Lock()
        self.asked = threading.local()  # `query` of the request that a thread handles
        owner = self

        class Handler(JsonHandler):
            def answer(self, body):
                asked = urlsplit(self.path)
                if asked.path.endswith("/log"):
                    return 200, owner.log(asked.path, asked.query).encode()
                owner.asked.query = asked.query
                status, value = owner.handle(self.command, asked.path, body)
                return status, json.dumps(value).encode()

        self.server = BurstServer(("127.0.0.1", 0), Handler)
        threading.Thread(target=self.server.serve_forever, daemon=True).start()

    @property
    def url(self) -> str:
        return f"http://127.0.0.1:{self.server.server_port}"

    def kubeconfig(self) -> str:
        return json.dumps(
            {
                "apiVersion": "v1",
                "kind": "Config",
                "clusters": [{"name": "c", "cluster": {"server": self.url}}],
                "users": [{"name": "u", "user": {}}],
                "contexts": [{"name": "test", "context": {"cluster": "c", "user": "u"}}],
            },
            indent=1,
        )

    def handle(self, method, path, body):
        if path == "/version":
            return 200, {"gitVersion": "v1.36.3"}
        if path == "/api/v1/namespaces/kube-system":
            return self._own_namespace()
        if path.endswith("/pods"):
            return 200, {"items": self.pods}
        with self._lock:
            if method == "GET":
                self.looked.append(path)
            else:
                self.requests.append((method, path))
            if method == "PATCH":
                return self._apply(path, body)
            if method == "GET" and path.partition("/namespaces/")[2].count("/") == 1:
                return self._list(path)
            found = self.objects.get(path)
            if found is not None and method == "DELETE":
                del self.objects[path]
        return (200, found) if found else (404, {"reason": "NotFound", "message": path})

    def log(self, path: str, query: str) -> str:
        """The last lines of what a pod said."""
        said = self.logs[path.split("/")[-2]]
        return "\n".join(said.splitlines()[-int(parse_qs(query)["tailLines"][0]) :])

    def _own_namespace(self):
        if self.identity is None:
            return 403, {"reason": "Forbidden", "message": "no right"}
        return 200, {"metadata": {"uid": self.identity}}

    def _list(self, path):
        """The metadata of objects in a namespace."""
        if self.listed is None:
            return 403, {"reason": "Forbidden", "message": "no right"}
        found = [item for key, item in self.objects.items() if key.startswith(f"{path}/")]
        return 200, {"items": [{"metadata": item["metadata"]} for item in found[: self.listed]]}

    def _apply(self, path, body):
        old = self.objects.get(path)
        if "managedFields" in body["metadata"]:
            return 400, {"reason": "BadRequest", "message": "metadata.managedFields must be nil"}
        if old is not None:
            is_forced = "force=false" not in getattr(self.asked, "query", "")
            if not is_forced and (conflict := describe_conflict(old, body)):
                return 409, {"reason": "Conflict", "message": conflict}
            if old["applied"] == body:
                return 200, old
            if invalid := describe_immutable_change(old["applied"], body):
                return 422, {"reason": "Invalid", "message": invalid}
        self._version += 1
        new = copy.deepcopy(body)
        new["metadata"]["resourceVersion"] = str(self._version)
        new["metadata"]["uid"] = old["metadata"]["uid"] if old else f"uid-{self._version}"
        new["metadata"]["managedFields"] = [{"manager": "warren", "fieldsV1": list_fields(body)}]
        new["applied"] = copy.deepcopy(body)
        new["status"] = self.status(body)
        self.objects[path] = new
        return 200, new

    def copy_objects(self, source):
        self.objects, self._version = copy.deepcopy(source.objects), source._version

    def written(self, path, **more):
        """Somebody else writes to an object."""
        self._version += 1
        found = self.objects[path]
        found.update(more)
        found["metadata"]["resourceVersion"] = str(self._version)

    def status(self, body):
        if self.never_ready:
            return {}
        if body["kind"] == "Job":
            kind = "Failed" if self.fail_jobs else "Complete"
            condition = {"type": kind, "status": "True", "message": "backoff limit"}
            return {"conditions": [condition], "failed" if self.fail_jobs else "succeeded": 1}
        if body["kind"] == "Service" and body["spec"].get("type") == "LoadBalancer":
            return {"loadBalancer": {"ingress": [{"ip": "192.0.2.1"}]}}
        return {}

    def close(self) -> None:
        self.server.shutdown()
        self.server.server_close()
