"""An application in a program of the user's own. Its pod knows nothing but its Secret, and publishes."""

import json
import time
from pathlib import Path

from tests.lab.waiting import poll_until
from tests.pulumi.lab_defaults import BROKER
from tests.pulumi.own_stacks import open_channel

QUEUE = "beats"

_PUBLISHER = """
Read = fun(Name) -> {ok, Text} = file:read_file("/bindings/" ++ Name), binary_to_list(Text) end,
Publish = fun() ->
    Tls = "?verify=verify_peer&cacertfile=/bindings/ca.crt&server_name_indication=" ++ Read("host"),
    {ok, Parameters} = amqp_uri:parse(hd(string:split(Read("uri"), "?")) ++ Tls),
    {ok, Connection} = amqp_connection:start(Parameters),
    link(Connection),
    {ok, Channel} = amqp_connection:open_channel(Connection),
    amqp_channel:call(Channel, {'confirm.select', false}),
    Properties = erlang:make_tuple(15, undefined, [{1, 'P_basic'}, {5, 2}]),
    Send = fun(Body) ->
        Method = {'basic.publish', 0, <<>>, <<"beats">>, false, false},
        amqp_channel:cast(Channel, Method, {amqp_msg, Properties, iolist_to_binary(Body)}),
        amqp_channel:wait_for_confirms(Channel, 30)
    end,
    Now = integer_to_list(erlang:system_time(millisecond)),
    Send("probe") =:= true andalso Send([os:getenv("REGION"), " ", Read("username"), " ", Now]),
    amqp_connection:close(Connection)
end,
logger:set_primary_config(level, critical),
application:ensure_all_started([ssl, amqp_client]),
code:ensure_loaded(amqp_auth_mechanisms),
(fun Loop() ->
    {_, Monitor} = spawn_monitor(Publish),
    receive {'DOWN', Monitor, _, _, Why} -> io:format("~0P~n", [Why, 20]) end,
    timer:sleep(3000),
    Loop()
end)().
"""
"""It names its region and its user in a message only after a first one was confirmed."""

_CONTAINER = {"name": "main", "image": BROKER["image"], "imagePullPolicy": "Never"}
_JOB = {
    "template": {
        "spec": {"containers": [_CONTAINER | {"command": ["true"]}], "restartPolicy": "Never"}
    }
}

PROGRAM = f"""
def deploy_migration(opts):
    metadata = {{"name": "migrate-r7", "namespace": "default"}}
    kubernetes.batch.v1.Job("migrate", metadata=metadata, spec={_JOB!r}, opts=opts)


def deploy_application(region, credentials, opts, image={BROKER["image"]!r}):
    namespace = kubernetes.core.v1.Namespace(
        f"orders-{{region}}", metadata={{"labels": {{"warren/client": "true"}}}}, opts=opts
    )
    inside = {{"namespace": namespace.metadata.name}}
    secret = kubernetes.core.v1.Secret(
        f"login-{{region}}", metadata=inside, string_data=credentials, opts=opts
    )
    script = 'ERL_LIBS=$(echo /usr/lib/rabbitmq/lib/*/plugins) exec erl +S 1 +sbwt none -noinput -eval "$0"'
    container = {{
        "name": "publisher",
        "image": image,
        "image_pull_policy": "Never",
        "command": ["sh", "-c", script, {_PUBLISHER!r}],
        "env": [{{"name": "REGION", "value": region}}, {{"name": "ERL_MAX_PORTS", "value": "1024"}}],
        "volume_mounts": [{{"name": "login", "mount_path": "/bindings"}}],
    }}
    pod = {{
        "containers": [container],
        "termination_grace_period_seconds": 0,
        "volumes": [{{"name": "login", "secret": {{"secret_name": secret.metadata.name}}}}],
    }}
    labels = {{"app": "publisher"}}
    template = {{"metadata": {{"labels": labels}}, "spec": pod}}
    waiting = {{}} if image == {BROKER["image"]!r} else {{"pulumi.com/timeoutSeconds": "5"}}
    kubernetes.apps.v1.Deployment(
        f"publisher-{{region}}",
        metadata={{**inside, "labels": labels, "annotations": waiting}},
        spec={{"selector": {{"match_labels": labels}}, "template": template}},
        opts=opts,
    )
"""
"""Defines two functions. The application's vhost needs the queue `QUEUE`. Another image fails the update."""


def write_chart(parent: Path) -> str:
    """Writes a chart with a volume claim, a Deployment that mounts the claim, and a Job. Returns its path."""
    labels = {"app": "database"}
    mounts = [{"name": "data", "mountPath": "/data"}]
    pod = {
        "containers": [_CONTAINER | {"command": ["sleep", "infinity"], "volumeMounts": mounts}],
        "terminationGracePeriodSeconds": 0,
        "volumes": [{"name": "data", "persistentVolumeClaim": {"claimName": "database"}}],
    }
    specs = {
        ("v1", "PersistentVolumeClaim"): {
            "accessModes": ["ReadWriteOnce"],
            "resources": {"requests": {"storage": "10Mi"}},
        },
        ("apps/v1", "Deployment"): {
            "selector": {"matchLabels": labels},
            "template": {"metadata": {"labels": labels}, "spec": pod},
        },
        ("batch/v1", "Job"): _JOB,
    }
    chart = parent / "database"
    (chart / "templates").mkdir(parents=True)
    (chart / "Chart.yaml").write_text("apiVersion: v2\nname: database\nversion: 1.0.0\n")
    for (version, kind), spec in specs.items():
        # The provider waits for a new claim to be pending, which a claim that is bound at once never is.
        waiting = {"pulumi.com/skipAwait": "true"} if kind == "PersistentVolumeClaim" else {}
        metadata = {"name": "database", "annotations": waiting}
        item = {"apiVersion": version, "kind": kind, "metadata": metadata, "spec": spec}
        (chart / "templates" / f"{kind}.yaml").write_text(json.dumps(item, indent=1))
    return str(chart)


def await_publishing(site, credentials: dict, region: str, user: str) -> None:
    """Waits until the application in a region has had a message confirmed, after this call."""
    since = time.time() * 1000

    def has_published() -> bool:
        with open_channel(credentials, region) as channel:
            for delivery, _, body in channel.consume(QUEUE, auto_ack=True, inactivity_timeout=1):
                if delivery is None:
                    return False
                words = body.decode().split()
                if words[:2] == [region, user] and int(words[2]) > since:
                    return True
        return False

    def read_log() -> str:
        found = site.kubectl(
            region, "get", "pods", "-A", "-l", "app=publisher", "-o", "jsonpath={..namespace}"
        )
        return site.kubectl(region, "logs", "-l", "app=publisher", namespace=found.split()[0])

    poll_until(has_published, read_log)
