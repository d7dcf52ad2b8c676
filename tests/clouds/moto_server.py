"""Serves moto on loopback and logs each call. It runs in the environment of the group `clouds`.

Prints its port, and appends a line of JSON for each call to the file that is its argument.
"""

import io
import json
import logging
import os
import re
import sys
import threading
import uuid
from functools import cache
from pathlib import Path
from urllib.parse import parse_qs, unquote, unquote_plus, urlsplit

import botocore.session
from moto.server import DomainDispatcherApplication, create_backend_app
from werkzeug import Request, Response
from werkzeug.serving import make_server

EKS_OBJECTS = {
    "Addon": ("addon", "addonName"),
    "AccessEntry": ("accessEntry", "principalArn"),
    "PodIdentityAssociation": ("association", "associationId"),
}
"""What moto's EKS lacks: the key of the answer, and that of the object's name. They are kept as they came."""

moto = DomainDispatcherApplication(create_backend_app)
lock = threading.Lock()
kept = {}


@cache
def list_routes(service):
    """A REST API's operations, the most specific first."""
    model = botocore.session.get_session().get_service_model(service)
    routes = []
    for name in model.operation_names:
        operation = model.operation_model(name)
        path, _, query = operation.http["requestUri"].partition("?")
        pattern = re.sub(r"\{\w+\}", "[^/]+", re.sub(r"\{\w+\+\}", ".+", path.rstrip("/")))
        shape = operation.input_shape
        needed = {part.partition("=")[0] for part in query.split("&") if part} | {
            shape.members[member].serialization["name"]
            for member in (shape.required_members if shape else ())
            if shape.members[member].serialization.get("location") in ("querystring", "header")
        }
        if not operation.deprecated:
            routes.append((operation.http["method"], pattern, needed, name))
    return sorted(routes, key=lambda route: -len(route[2]))


def name_operation(service, request, path, body):
    if target := request.headers.get("X-Amz-Target"):
        return target.rpartition(".")[2]
    if request.mimetype == "application/x-www-form-urlencoded":
        return parse_qs(body)["Action"][0]
    return next(
        name
        for method, pattern, needed, name in list_routes(
            "s3control" if path.startswith("/v20180820/") else service
        )
        if method == request.method
        and re.fullmatch(pattern, path)
        and all(key in request.args or key in request.headers for key in needed)
    )


def answer_eks(operation, path, given, region):
    """An answer to an operation that moto lacks; None if it has it."""
    cluster = path.split("/")[2] if path.count("/") > 1 else ""
    if operation == "AssociateAccessPolicy":
        kept[path] = [{**given, "associatedAt": 0, "modifiedAt": 0}]
        return {"associatedAccessPolicy": kept[path][0]}
    if operation == "ListAssociatedAccessPolicies":
        return {"associatedAccessPolicies": kept.get(path, [])}
    if operation == "DisassociateAccessPolicy":
        return {"removed": kept.pop(path.rpartition("/")[0])}
    verb, kind = re.fullmatch(r"([A-Z][a-z]+)(.*)", operation).groups()
    if kind not in EKS_OBJECTS:
        return None
    key, name = EKS_OBJECTS[kind]
    if verb == "Create":
        given = {name: uuid.uuid4().hex, **given, "clusterName": cluster, "status": "ACTIVE"}
        given |= {"createdAt": 0, "modifiedAt": 0}
        arn = f"arn:aws:eks:{region}:123456789012:{kind.lower()}/{cluster}/{uuid.uuid4().hex}"
        # An add-on names its associations by ARN.
        associations = [
            answer_eks(
                "CreatePodIdentityAssociation",
                f"/clusters/{cluster}/pod-identity-associations",
                item,
                region,
            )["association"]["associationArn"]
            for item in given.get("podIdentityAssociations", ())
        ]
        if kind == "PodIdentityAssociation":
            given[name] = arn.rpartition("/")[2]
        path = f"{path}/{given[name]}"
        kept[path] = {**given, f"{key}Arn": arn, "podIdentityAssociations": associations}
    return {key: kept.pop(path) if verb == "Delete" else kept[path]}


def restore_fields(operation, path, given, response):
    """moto forgets fields of clusters and node groups; they are answered as they came."""
    verb, kind = re.fullmatch(r"([A-Z][a-z]+)(.*)", operation).groups()
    if kind not in ("Cluster", "Nodegroup") or response.status_code != 200:
        return
    if verb == "Create":
        kept[f"{path}/{given.get('name') or given['nodegroupName']}"] = given
    elif verb == "Describe":
        described = json.loads(response.get_data())[kind.lower()]
        response.set_data(json.dumps({kind.lower(): {**described, **kept[path]}}))


@Request.application
def application(request):
    scope = re.search(r"Credential=([^,]+)", request.headers["Authorization"])[1]
    caller, _, region, service, _ = scope.split("/")
    path, body = urlsplit(request.environ["RAW_URI"]).path.rstrip("/"), request.get_data()
    request.environ["wsgi.input"] = io.BytesIO(body)
    operation = name_operation(service, request, path, body.decode())
    call = {"caller": caller, "region": region, "service": service, "operation": operation}
    call["request"] = f"{unquote(path)} {unquote_plus(body.decode())}"
    with lock:
        with Path(sys.argv[1]).open("a") as log:
            print(json.dumps(call), file=log)
        if service != "eks":
            return Response.from_app(moto, request.environ, buffered=True)
        path, given = unquote(path), json.loads(body or "{}")
        try:
            answer = answer_eks(operation, path, given, region)
        except KeyError:
            return Response("{}", 404, {"X-Amzn-ErrorType": "ResourceNotFoundException"})
        if answer is not None:
            return Response(json.dumps(answer))
        response = Response.from_app(moto, request.environ, buffered=True)
        restore_fields(operation, path, given, response)
        return response


if __name__ == "__main__":
    os.environ["MOTO_IAM_LOAD_MANAGED_POLICIES"] = "true"
    logging.getLogger("werkzeug").setLevel(logging.ERROR)
    server = make_server("127.0.0.1", 0, application, threaded=True)
    print(server.port, flush=True)
    server.serve_forever()
