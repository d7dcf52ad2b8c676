"""An update's Job and the command meet the same checks before a switchover: those of the real agents."""

import json
from pathlib import Path

from tests.brokers.cluster import make_bodies
from tests.brokers.deployed.voters import find_roles, wait_until_replicated
from tests.brokers.links.linked import CONTEXT
from tests.brokers.waiting import wait_until
from warren.recover.promotion.switchover import Switchover

# The agent's certificate is for the region's name, which leads nowhere here.
_CHECK = """
Tls = [{verify, verify_peer}, {cacertfile, "/mnt/tls/ca.crt"},
       {server_name_indication, binary_to_list(Host)}],
Login = [{"authorization", "Basic " ++ base64:encode_to_string("admin:admin")}],
Send = fun(get, Page, _) ->
    {ok, {{_, Code, _}, _, Body}} = httpc:request(get, {Page, Login}, [{ssl, Tls}], [{body_format, binary}]),
    {Code, Body}
end,
Client = warren_topology_http:new_client(binary_to_list(Url), Send, 200),
try warren_topology_reconcile:run(Client, Document, 0)
catch throw:{failed, Why} -> Why
end
"""
_PURGE_CLASSIC_QUEUES = """
[rabbit_amqqueue:purge(Queue) || Queue <- rabbit_amqqueue:list(), amqqueue:is_classic(Queue)], ok
"""
REASON = "unprotected: //stranded: 100 messages (a classic queue)"


def run_check(region, epoch):
    roles = {"primary": region.name, "epoch": epoch, "lost": [], "loss": "switchover/it"}
    document = json.dumps({"switchover": {**roles, "port": region.broker.ports["agent"]}})
    return region.evaluate(
        _CHECK, Url=region.management_url, Host=CONTEXT.host(region.name), Document=document
    )


def test_update_and_command_refuse_to_strand_messages_and_then_keep_the_order(voters, outputs):
    old, new = find_roles(voters)
    for region in (old, new):  # other tests share them
        region.evaluate(_PURGE_CLASSIC_QUEUES)
    epoch = old.fetch_state()["role"]["epoch"] + 1
    switchover = Switchover(outputs, new.name, Path(), ["north"])
    wait_until(lambda: not switchover.run_preflight().reasons, switchover.run_preflight)
    assert run_check(new, epoch) == "ok"

    old.put("queues", "/", "stranded", durable=True, arguments={"x-queue-type": "classic"})
    old.publish("stranded", make_bodies("m", 100))
    wait_until(lambda: switchover.run_preflight().reasons == [REASON], switchover.run_preflight)
    assert f"no role was changed: {REASON}. " in run_check(new, epoch)
    assert run_check(new, epoch - 1) == "ok", "an update that only records the roles"

    old.request("DELETE", "queues", "/", "stranded")
    old.publish("orders", bodies := make_bodies("old", 5000))
    wait_until_replicated(old, new)
    wait_until(lambda: not switchover.run_preflight().reasons, switchover.run_preflight)
    assert run_check(new, epoch) == "ok"
    # As the update's topology Job does.
    fence = new.get("global-parameters", "warren_fence")["value"]
    new.put(
        "global-parameters", "warren_fence", value=fence | {"primary": new.name, "epoch": epoch}
    )
    wait_until(lambda: new.fetch_page("/primary"), new.fetch_state)
    new.put("global-parameters", "warren_fence", value=fence)
    new.publish("orders", [b"new"])
    assert run_check(old, epoch + 1) == "ok"
    assert old.count("orders") == 0, "the check of the way back has waited for the handover"
    assert new.consume("orders")[-5001:] == [*bodies, b"new"]
