%% Decodes other regions' messages into those that this broker can deliver.
-module(warren_replication_messages).

-export([load_atoms/0, decode/1]).

%% A message may have the atoms of modules that no client of this region has caused to be loaded yet.
-spec load_atoms() -> ok.
load_atoms() ->
    _ = code:ensure_modules_loaded([mc, mc_amqp, mc_amqpl, mc_mqtt, amqp10_binary_parser, amqp10_framing0,
                                    rabbit_mqtt_packet, rabbit_mqtt_processor, rabbit_amqp_session,
                                    warren_replication_series]),
    ok.

%% Returns the messages, and the indexes of those that it can't decode, as MQTT's without its plugin.
-spec decode([warren_replication_payload:encoded()]) ->
          {[warren_replication_payload:message()], [warren_replication_ranges:index()]}.
decode(Encoded) ->
    {Decoded, Failed} = warren_replication_payload:decode(Encoded),
    {Messages, Others} = lists:partition(fun is_usable/1, Decoded),
    {Messages, lists:merge(Failed, [Index || {Index, _, _} <- Others])}.

-spec is_usable(warren_replication_payload:message()) -> boolean().
is_usable({_, _, {mc, _, _, _} = Content}) ->
    try is_tuple(mc:size(Content))
    catch _:Reason:Stack -> warren_replication_faults:fall_back(false, Reason, Stack)
    end;
is_usable(_) -> true.
