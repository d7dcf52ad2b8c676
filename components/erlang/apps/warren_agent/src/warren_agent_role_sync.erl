%% Sends this region's role to the other regions, and receives theirs.
%%
%% Each direction has a queue that keeps only the newest message, and a shovel of the receiving region empties
%% it. So after a long cut the present role arrives at once. warren_agent_role_fallback stands in for the
%% shovel.
-module(warren_agent_role_sync).

-behaviour(warren_agent_worker).

-export([start/1, tick/2, handle_message/3, stop/2]).
-export([deliver_message/1, last_messages/0, peers/3, observers/2, statements/2, drop_replaced/1]).

-type channels() :: warren_agent_channels:channels().

%% Milliseconds after which a region counts as silent.
-define(SILENCE, 5000).
%% Queues that a message names, of those that a failover would not carry.
-define(MAX_NAMED, 20).
%% No application can enter this vhost.
-define(OWN_VHOST, <<"warren.replication">>).

-spec start(warren_agent_worker:context()) -> channels().
start(_) ->
    warren_agent_cache:put(role_sender, binary:encode_hex(crypto:strong_rand_bytes(8), lowercase)),
    warren_agent_channels:new(?MODULE).

-spec tick(channels(), warren_agent_worker:context()) -> channels().
tick(Channels, #{broker := Broker, clock := Clock}) ->
    Config = warren_agent_config:current(),
    case {warren_agent_node:is_active(), list_role_queues(Config)} of
        {true, [_ | _] = RoleQueues} ->
            Message = build_message(read_status(Config, Broker), Clock(), Broker),
            lists:foldl(fun(RoleQueue, Open) -> send_or_consume(RoleQueue, Message, Broker, Open) end,
                        warren_agent_channels:close_all_except(RoleQueues, Broker, Channels), RoleQueues);
        _ ->
            warren_agent_cache:delete([told]),
            warren_agent_channels:close_all(Broker, Channels)
    end.

-spec list_role_queues(warren_agent_config:config()) -> [warren_agent_config:role_queue()].
list_role_queues(#{fence := #{ways := RoleQueues}} = Config) ->
    drop_replaced(RoleQueues) ++ maps:get(observed, Config, []);
list_role_queues(Config) -> maps:get(observed, Config, []).

%% While a stack is upgraded, a role also arrives in a vhost where applications can publish. That queue is
%% not read once the same region has been heard in warren's own vhost.
-spec drop_replaced([warren_agent_config:role_queue()]) -> [warren_agent_config:role_queue()].
drop_replaced(RoleQueues) ->
    Heard = [Queue || {in, ?OWN_VHOST, Queue} = Own <- RoleQueues,
                      warren_agent_cache:get({has_delivered, Own}, false)],
    [RoleQueue || {_, Vhost, Queue} = RoleQueue <- RoleQueues,
                  Vhost =:= ?OWN_VHOST orelse not lists:member(Queue, Heard)].

-spec read_status(warren_agent_config:config(), warren_agent_broker:broker()) -> off | unknown | map().
read_status(#{fence := off, region := Region}, Broker) ->
    warren_agent_role_observer:update_role(Broker, Region);
read_status(_, _) -> warren_agent_fence:status().

%% none: the role is not known yet.
-spec build_message(off | unknown | map(), integer(), warren_agent_broker:broker()) -> none | binary().
build_message(#{role := {_, _} = Role, reachable := Open, boot := Boot, region := Region}, Now, Broker) ->
    Inventory = #{inventory => All || All <- [warren_agent_inventory:summaries(?MAX_NAMED)], All =/= #{}},
    Voter = #{voter => Statement || #{} = Statement <- [warren_agent_voter:statement()]},
    #{replicas := Replicas} = warren_agent_replication:last_report(),
    Restoring = #{restoring => Regions
                  || [_ | _] = Regions <- [warren_agent_readiness:list_restoring(Replicas, Now)]},
    Sequence = #{sender => warren_agent_cache:get(role_sender, <<>>),
                 number => erlang:unique_integer([monotonic, positive])},
    warren_agent_role_message:encode_within(
      (maps:merge(Inventory, maps:merge(Restoring, Voter)))
          #{source => Region, time => Now, role => Role, open => Open, boot => Boot,
            sequence => Sequence,
            heard => #{Source => PeerBoot
                       || Source := #{boot := PeerBoot} <- last_messages()}},
      fun() -> read_size_limit(Broker) end);
build_message(_, _, _) -> none.

-spec read_size_limit(warren_agent_broker:broker()) -> non_neg_integer().
read_size_limit(Broker) ->
    case warren_agent_broker:call(Broker, application, get_env, [rabbit, max_message_size]) of
        {ok, {ok, Bytes}} when is_integer(Bytes) -> Bytes;
        _ -> 0
    end.

-spec send_or_consume(warren_agent_config:role_queue(), none | binary(), warren_agent_broker:broker(),
                      channels()) -> channels().
send_or_consume({in, Vhost, Queue} = RoleQueue, _, Broker, Channels) ->
    %% Without a pause after a failure: a region whose brokers restarted waits for other roles to open.
    Rested = warren_agent_channels:clear_backoff(RoleQueue, Channels),
    warren_agent_channels:consume(RoleQueue, {Vhost, Queue}, Broker, Rested);
send_or_consume(_, none, _, Channels) -> Channels;
send_or_consume({out, Vhost, Queue} = RoleQueue, Message, Broker, Channels) ->
    %% Nor here: a pause would take half of a lease.
    Rested = warren_agent_channels:clear_backoff(RoleQueue, Channels),
    case warren_agent_channels:ensure_channel(RoleQueue, Vhost, Broker, Rested) of
        {none, Open} -> Open;
        {_, Channel, Open} ->
            _ = warren_agent_amqp:publish(Broker, Channel, {<<>>, Queue},
                                          warren_agent_role_message:message_type(), Message),
            Open
    end.

-spec handle_message(term(), channels(), warren_agent_worker:context()) -> channels().
handle_message({{'basic.deliver', Consumer, Tag, _, _, _}, {amqp_msg, _, Body}}, Channels,
               #{broker := Broker, clock := Clock}) ->
    case warren_agent_channels:find_consumer(Consumer, Channels) of
        {ok, {in, _, Queue} = RoleQueue, Channel} ->
            warren_agent_cache:put({has_delivered, RoleQueue}, true),
            receive_message(Body, Queue, shovel, Clock()),
            warren_agent_amqp:ack(Broker, Channel, Tag);
        none -> ok
    end,
    Channels;
handle_message({fetched, Fetcher, Body}, Channels, #{clock := Clock}) ->
    receive_message(Body, any, Fetcher, Clock()),
    Channels;
handle_message(Message, Channels, #{broker := Broker}) ->
    warren_agent_channels:handle_closure(Message, Broker, Channels).

%% Hands over a message that the calling process has fetched.
-spec deliver_message(binary()) -> ok.
deliver_message(Body) ->
    ?MODULE ! {fetched, self(), Body},
    ok.

%% A queue has the messages of one region, so an observer can't speak for a region that can be primary.
-spec receive_message(binary(), Queue :: any | binary(), shovel | pid(), integer()) -> ok.
receive_message(Body, Queue, Via, Now) ->
    case warren_agent_role_message:decode(Body) of
        {ok, #{source := Source} = Received}
          when Queue =:= any; Queue =:= <<"warren.role.from.", Source/binary>> ->
            record_message(Received#{arrived => Now, via => Via, offset => erlang:time_offset(millisecond)});
        {ok, _} ->
            warren_agent_log:failure(?MODULE, message, "~ts has the role of another region", [Queue]);
        {error, Reason} ->
            warren_agent_log:failure(?MODULE, message, "another region's role can't be read: ~ts",
                                     [warren_agent_reasons:describe(Reason)])
    end.

-spec record_message(map()) -> ok.
record_message(#{source := Source} = Received) ->
    Before = warren_agent_cache:get({told, Source}, #{}),
    case warren_agent_role_message:is_outdated(Received, Before) of
        true -> ok;
        false ->
            warren_agent_cache:put({told, Source}, Received),
            stable_fields(Before) =:= stable_fields(Received)
                orelse warren_agent_worker:wake(warren_agent_fence),
            maps:find(voter, Before) =:= maps:find(voter, Received)
                orelse warren_agent_worker:wake(warren_agent_voter),
            ok
    end.

%% What stays the same from message to message while no role changes.
-spec stable_fields(map()) -> map().
stable_fields(Received) -> maps:without([time, sequence, arrived, offset, via, inventory, voter], Received).

%% `arrived` moves with each step of this machine's clock, so that a message's age does not.
-spec last_messages() -> #{binary() => map()}.
last_messages() ->
    Offset = erlang:time_offset(millisecond),
    #{Source => case Received of
                    #{arrived := Arrived, offset := Then} -> Received#{arrived := Arrived + Offset - Then};
                    _ -> Received
                end || {told, Source} := Received <- warren_agent_cache:entries_of_kind(told)}.

%% The other regions that can be primary, and a witness. Boot: of this region's brokers.
-spec peers(warren_agent_config:fence(), binary(), integer()) -> #{binary() => warren_agent_role:peer()}.
peers(#{region := Region} = Fence, Boot, Now) ->
    select_peers(warren_agent_config:list_voters(Fence), Region, Boot, Now).

%% The region's observers, also those that have said nothing yet.
-spec observers(binary(), integer()) -> #{binary() => silent | warren_agent_role:peer()}.
observers(Boot, Now) ->
    #{region := Region} = Config = warren_agent_config:current(),
    Names = warren_agent_config:list_observers(Config),
    maps:merge(maps:from_keys(Names, silent), select_peers(Names, Region, Boot, Now)).

-spec select_peers([binary()], binary(), binary(), integer()) -> #{binary() => warren_agent_role:peer()}.
select_peers(Names, Region, Boot, Now) ->
    #{Source => #{role => Role, open => Open, heard => Now - Arrived < ?SILENCE,
                  answered => maps:get(Region, Heard, none) =:= Boot}
      || Source := #{role := Role, open := Open, heard := Heard, arrived := Arrived} <- last_messages(),
         Source =/= Region, lists:member(Source, Names)}.

%% What the other voters last said as voters, if anything; each with whether it is heard, and open.
-spec statements(warren_agent_config:fence(), integer()) -> #{binary() => map()}.
statements(#{region := Region} = Fence, Now) ->
    #{Source => (maps:get(voter, Message, #{}))#{heard => Now - Arrived < ?SILENCE, open => Open}
      || Source := #{open := Open, arrived := Arrived} = Message
             <- maps:with(warren_agent_config:list_voters(Fence) -- [Region], last_messages())}.

-spec stop(channels(), warren_agent_worker:context()) -> channels().
stop(Channels, #{broker := Broker}) -> warren_agent_channels:close_all(Broker, Channels).
