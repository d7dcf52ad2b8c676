"""Pulumi's provider protocol for a stand-in cloud, served in the test's own process."""

import contextlib
import socketserver
import threading
from concurrent.futures import ThreadPoolExecutor
from importlib.metadata import version

import grpc
from google.protobuf.empty_pb2 import Empty
from google.protobuf.json_format import MessageToDict
from pulumi.runtime.proto import plugin_pb2, provider_pb2, provider_pb2_grpc

from tests.pulumi.clouds.api import Call, CloudError

PACKAGES = ("aws", "azure-native", "gcp")

# A plugin prints its port and runs until Pulumi ends it. This one has no Python to start.
_PLUGIN = """\
#!/bin/bash
exec 3<>/dev/tcp/127.0.0.1/{port}
echo {package} >&3
exec cat <&3
"""


# ruff: noqa: N802 - the protocol's names
class Provider(provider_pb2_grpc.ResourceProviderServicer):
    """One configured provider. Like a real one, it plans without asking its cloud."""

    def __init__(self, package, api):
        self._package = package
        self._api = api
        self._settings = {}

    def GetPluginInfo(self, request, context):
        return plugin_pb2.PluginInfo(version=version(f"pulumi-{self._package}"))

    def Configure(self, request, context):
        self._settings = MessageToDict(request.args)
        skips_sts = all(
            self._settings.get(key) in (True, "true")
            for key in ("skipCredentialsValidation", "skipRequestingAccountId")
        )
        if self._package == "aws" and not skips_sts:
            self._send("sign in", request)
        return provider_pb2.ConfigureResponse(supportsPreview=True)

    def CheckConfig(self, request, context):
        return provider_pb2.CheckResponse(inputs=request.news)

    def DiffConfig(self, request, context):
        return provider_pb2.DiffResponse()

    def Check(self, request, context):
        return provider_pb2.CheckResponse(inputs=request.news)

    def Diff(self, request, context):
        """Leaves the comparison of the inputs to the engine."""
        return provider_pb2.DiffResponse()

    def Create(self, request, context):
        if request.preview:
            # The SDK takes the outputs that a preview leaves out as unknown.
            return provider_pb2.CreateResponse(properties=request.properties)
        self._send("create", request)
        inputs = MessageToDict(request.properties)
        identifier, outputs = self._api.build_resource(request.type, request.name, inputs)
        return provider_pb2.CreateResponse(id=identifier, properties=outputs)

    def Read(self, request, context):
        self._send("read", request)
        return provider_pb2.ReadResponse(
            id=request.id, properties=request.properties, inputs=request.inputs
        )

    def Update(self, request, context):
        if not request.preview:
            self._send("update", request)
        inputs = MessageToDict(request.news)
        _, outputs = self._api.build_resource(request.type, request.name, inputs)
        return provider_pb2.UpdateResponse(properties=outputs)

    def Delete(self, request, context):
        self._send("delete", request)
        if MessageToDict(request.properties).get("deletionProtection"):
            raise CloudError(f"{request.name} has deletion protection")
        return Empty()

    def Invoke(self, request, context):
        arguments = MessageToDict(request.args)
        if request.tok == "aws:index/getRegion:getRegion":
            arguments.setdefault("region", self._settings.get("region"))
        else:
            self._api.receive(Call(self._package, "look up", request.tok, ""))
        return provider_pb2.InvokeResponse(**{"return": self._api.look_up(request.tok, arguments)})

    def Cancel(self, request, context):
        return Empty()

    def Handshake(self, request, context):
        return provider_pb2.ProviderHandshakeResponse()

    def _send(self, operation, request):
        self._api.receive(Call(self._package, operation, request.type, request.name))


@contextlib.contextmanager
def serve_providers(api, directory):
    """Writes the plugins into a directory for PATH, and serves a provider to each plugin that starts."""

    class Plugin(socketserver.StreamRequestHandler):
        def handle(self):
            provider = Provider(self.rfile.readline().decode().strip(), api)
            with ThreadPoolExecutor(2) as threads:
                server = grpc.server(threads)
                provider_pb2_grpc.add_ResourceProviderServicer_to_server(provider, server)
                port = server.add_insecure_port("127.0.0.1:0")
                server.start()
                self.wfile.write(f"{port}\n".encode())
                self.rfile.read()
                server.stop(None).wait()

    with socketserver.ThreadingTCPServer(("127.0.0.1", 0), Plugin) as listener:
        listener.daemon_threads = True
        for package in PACKAGES:
            plugin = directory / f"pulumi-resource-{package}"
            plugin.write_text(_PLUGIN.format(port=listener.server_address[1], package=package))
            plugin.chmod(0o755)
        threading.Thread(target=listener.serve_forever, daemon=True).start()
        try:
            yield
        finally:
            listener.shutdown()
