"""Runs OpenTofu on translated resources, with providers that are told of no address but loopback."""

import json
import re
import subprocess
from http.server import BaseHTTPRequestHandler

from tests.clouds import tools

SECONDS = 1200
LOGIN = {
    "aws": {
        "access_key": "none",
        "secret_key": "none",
        "skip_metadata_api_check": True,
        "s3_use_path_style": True,
        "max_retries": 1,
    },
    "google": {"access_token": "none"},
}
ASKS_NOBODY = ("skip_credentials_validation", "skip_requesting_account_id")


class Refusing(BaseHTTPRequestHandler):
    """Is the providers' proxy and metadata server, and refuses everything."""

    def _refuse(self):
        self.send_error(403)

    do_CONNECT = do_GET = do_POST = do_PUT = _refuse  # noqa: N815


class Tofu:
    """A directory with a configuration and its state.

    Args:
        directory: an empty one.
        refusing: URL of a `Refusing` server.
        aws: URL of a stand-in for AWS; without one, the provider gets no answers.
    """

    def __init__(self, directory, refusing, aws=None):
        self.directory = directory
        self._has_aws = aws is not None
        plugins = tools.HOME / "plugins" / "registry.terraform.io" / "hashicorp"
        # Overrides need no `init`, and no checksum of 1.5 GB at each command.
        overrides = "".join(
            f'"registry.terraform.io/hashicorp/{name}" = "{next(plugins.glob(f"{name}/*/*"))}"\n'
            for name in tools.PROVIDERS
        )
        settings = directory / "tofurc"
        settings.write_text(f"provider_installation {{\ndev_overrides {{\n{overrides}}}\n}}\n")
        # Nothing is inherited, so no credentials of the user's are.
        self._environment = {
            "HOME": str(directory),
            "TF_CLI_CONFIG_FILE": str(settings),
            "TF_INPUT": "0",
            "TF_CLI_ARGS": "-no-color",
            "GOGC": "400",
            "AWS_ENDPOINT_URL": aws or refusing,
            "AWS_EC2_METADATA_DISABLED": "true",
            # Google's provider asks the metadata server and an OpenID endpoint at every plan.
            "GCE_METADATA_HOST": refusing.removeprefix("http://"),
            # S3 Control puts the account before the endpoint's host, which a proxy need not resolve.
            "HTTP_PROXY": aws or refusing,
            "HTTPS_PROXY": refusing,
        }

    def run(self, command, *arguments):
        done = subprocess.run(
            [tools.HOME / "bin" / "tofu", command, *arguments],
            cwd=self.directory,
            env=self._environment,
            capture_output=True,
            text=True,
            check=False,
            timeout=SECONDS,
        )
        assert done.returncode == 0, f"tofu {command}:\n{done.stderr[:8000]}"
        return done.stdout

    def read_schemas(self):
        """Each resource type's schema, which takes seconds to ask for and is kept beside the providers."""
        kept = tools.HOME / "schemas.json"
        if not kept.exists():
            self._write(tools.PROVIDERS, {})
            providers = json.loads(self.run("providers", "schema", "-json"))["provider_schemas"]
            schemas = {
                type_: schema
                for provider in providers.values()
                for type_, schema in provider["resource_schemas"].items()
            }
            (partial := kept.with_suffix(".new")).write_text(json.dumps(schemas))
            partial.replace(kept)
        return json.loads(kept.read_text())

    def configure(self, resources):
        """Writes the configuration; resources with equal provider settings share a provider's process."""
        providers, blocks = {}, {}
        for address, resource in resources.items():
            type_, name = address.split(".")
            cloud, alias = _cloud(address), _alias(resource)
            login = LOGIN[cloud]
            if cloud == "aws" and self._has_aws:
                login = login | resource.checks
                alias += "".join(f"_{key}" for key, value in resource.checks.items() if value)
            elif cloud == "aws":
                login = login | dict.fromkeys(ASKS_NOBODY, True)
            providers.setdefault(cloud, {})[alias] = {**login, **resource.provider, "alias": alias}
            blocks.setdefault(type_, {})[name] = {
                **resource.arguments,
                "provider": f"{cloud}.{alias}",
                "depends_on": [item for item in resource.after if item in resources],
                "lifecycle": {"ignore_changes": resource.ignored},
            }
        configured = {cloud: list(each.values()) for cloud, each in providers.items()}
        self._write(providers, {"provider": configured, "resource": blocks})

    def _write(self, clouds, configuration):
        sources = {name: {"source": f"registry.terraform.io/hashicorp/{name}"} for name in clouds}
        document = {"terraform": {"required_providers": sources}, **configuration}
        (self.directory / "main.tf.json").write_text(json.dumps(document, indent=1))

    def write_state(self, resources, values, schemas):
        """Makes up a state in which the configured resources exist with these values."""
        entries = []
        for address, attributes in values.items():
            type_, name = address.split(".")
            source = f"registry.terraform.io/hashicorp/{_cloud(address)}"
            instance = {"schema_version": schemas[type_]["version"], "attributes": attributes}
            entries.append(
                {
                    "mode": "managed",
                    "type": type_,
                    "name": name,
                    "provider": f'provider["{source}"].{_alias(resources[address])}',
                    "instances": [instance],
                }
            )
        state = {"version": 4, "serial": 1, "lineage": "test", "resources": entries}
        (self.directory / "terraform.tfstate").write_text(json.dumps(state))

    def forget(self, addresses):
        """Takes resources out of the state, as Pulumi does with retained ones instead of deleting them."""
        file = self.directory / "terraform.tfstate"
        state = json.loads(file.read_text())
        left = [x for x in state["resources"] if f"{x['type']}.{x['name']}" not in addresses]
        file.write_text(json.dumps({**state, "resources": left}))

    def read_state(self):
        """Each resource's attributes, by address."""
        entries = json.loads((self.directory / "terraform.tfstate").read_text())["resources"]
        return {f"{x['type']}.{x['name']}": x["instances"][0]["attributes"] for x in entries}

    def plan(self, *arguments):
        """Validates and plans; each resource's change, by address."""
        self.run("plan", "-out=plan", "-concise", *arguments)
        changes = json.loads(self.run("show", "-json", "-plan=plan"))["resource_changes"]
        return {item["address"]: item["change"] for item in changes}


def _cloud(address):
    return address.partition("_")[0]


def _alias(resource):
    return re.sub(r"\W", "_", "_".join(resource.provider.values()))
