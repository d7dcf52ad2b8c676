"""Each use of the SDK's internals, with the installed SDK. A test fails if a new SDK changes one."""

import asyncio
from unittest import mock

import pulumi
import pytest
from google.protobuf.struct_pb2 import Value
from pulumi.resource import DependencyResource
from pulumi.runtime import rpc, settings
from pulumi_random import RandomPassword

from warren import testing
from warren.components.shared import sdk_internals as sdk
from warren.values import UNKNOWN


def probe_during(call, probe):
    """Returns what a probe says before a call, and in an Output that is computed during the call."""
    answers = []

    async def record():
        answers.append(probe())

    def program():
        answers.append(probe())
        pulumi.Output.from_input(record())
        call()

    testing.run_program(program)
    return answers


@pytest.mark.parametrize("name", ["register_resource_transform", "register_invoke_transform"])
def test_the_registration_of_a_transform_is_noticed(name, monkeypatch):
    monkeypatch.setattr(pulumi.runtime.stack, "monitor_supports_feature", lambda _: True)
    # Mocks have no engine that could call a transform.
    monkeypatch.setattr(
        pulumi.runtime.stack, "_get_callbacks", mock.AsyncMock(return_value=mock.Mock())
    )

    def register():
        RandomPassword("earlier", length=8)
        getattr(pulumi.runtime, name)(lambda _: None)

    assert probe_during(register, sdk.is_registering_transform) == [False, True]


def test_the_wait_for_a_providers_function_is_noticed():
    def invoke():
        pulumi.runtime.invoke("aws:index/getRegion:getRegion", {})

    assert probe_during(invoke, sdk.is_invoking) == [False, True]


@pytest.mark.parametrize(
    ("name", "probe"),
    [("invoke", sdk.is_invoking), ("register_resource_transform", sdk.is_registering_transform)],
)
def test_function_of_the_sdk_is_noticed_under_another_name_and_missed_if_gone(
    name, probe, monkeypatch
):
    def call_probe():
        return probe()

    monkeypatch.setattr(pulumi.runtime, name, call_probe)
    assert call_probe()
    monkeypatch.delattr(pulumi.runtime, name)
    with pytest.raises(sdk.UnsupportedSdkError, match=name):
        probe()


def test_another_wait_is_taken_for_neither():
    for probe in (sdk.is_invoking, sdk.is_registering_transform):
        assert probe_during(lambda: sdk.wait_for(asyncio.sleep(0)), probe) == [False, False]


def test_mocks_are_told_from_pulumis_engine():
    def program():
        assert (sdk.has_engine(), sdk.is_run_by_pulumi()) == (False, False)
        with mock.patch("grpc.insecure_channel"):
            settings.configure(settings.Settings("shop", "test", monitor="engine.invalid:1"))
        assert (sdk.has_engine(), sdk.is_run_by_pulumi()) == (True, True)

    testing.run_program(program)


def test_values_last_for_one_run():
    def program():
        assert "seen" not in sdk.get_run_values()
        sdk.get_run_values()["seen"] = True
        assert sdk.get_run_values()["seen"]

    testing.run_program(program)
    testing.run_program(program)


def test_a_function_is_called_when_the_stacks_program_ends():
    events = []

    def body():
        assert sdk.has_stack_resource()
        assert not sdk.has_program_ended()
        sdk.call_at_program_end(lambda: events.append("end"))
        events.append("last line")

    def program():
        settings.ROOT.set(None)  # the stack of the mocks has ended already
        pulumi.runtime.stack.Stack(body)
        assert sdk.has_program_ended()

    testing.run_program(program)
    assert events == ["last line", "end"]


def test_the_wait_for_registrations_lasts_while_a_resource_waits(monkeypatch):
    monkeypatch.setattr(sdk, "_PAUSE_SECONDS", 0)

    async def check():
        length = asyncio.Future()
        RandomPassword("late", length=length)
        waiting = asyncio.ensure_future(sdk.wait_for_registrations())
        for _ in range(10):
            await asyncio.sleep(0)
        was_early = waiting.done()
        length.set_result(8)
        await waiting
        assert not was_early

    testing.run_program(lambda: sdk.wait_for(check()))


def test_a_resources_state_is_fetched_from_the_engine():
    async def check():
        urn = await RandomPassword("password", length=8).urn.future()
        assert (await sdk.fetch_resource_state(urn))["length"] == 8

    testing.run_program(lambda: sdk.wait_for(check()))


def test_secrets_and_unknown_values_are_decoded():
    value = Value()
    value.struct_value.update({"secret": rpc.wrap_rpc_secret("text"), "later": [UNKNOWN]})
    assert sdk.decode_value(value) == {"secret": "text", "later": [pulumi.UNKNOWN]}


def test_children_aliases_and_remote_resources_are_found():
    def program():
        alias = pulumi.Alias(name="former")
        opts = pulumi.ResourceOptions(aliases=[alias])
        parent = pulumi.ComponentResource("test:index:Parent", "parent", None, opts)
        child = RandomPassword("child", length=8, opts=pulumi.ResourceOptions(parent=parent))
        assert sdk.list_children(parent) == [child]
        assert list(sdk.list_aliases(parent)) == [alias]
        assert sdk.is_remote(DependencyResource("urn:pulumi:test::project::test:index:Far::far"))
        assert not sdk.is_remote(parent)

    testing.run_program(program)


def test_a_resources_arguments_are_listed_without_its_outputs():
    assert sdk.list_arguments(RandomPassword) & {"length", "result"} == {"length"}


def test_all_keys_of_the_config_are_read_with_their_secrecy(monkeypatch):
    monkeypatch.setenv("PULUMI_CONFIG", '{"warren:domain": "mq.example.com"}')

    def program():
        secrecy = {key: sdk.is_secret_config(key) for key in sdk.read_raw_config()}
        assert secrecy == {"warren:domain": False, "warren:key": True}

    testing.run_program(program, config={"warren:key": {"secure": "v1:AAAA"}})
