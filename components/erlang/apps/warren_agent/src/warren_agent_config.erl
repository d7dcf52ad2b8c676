%% The agent's configuration: a JSON file that the component's configuration.py writes and describes, read
%% again when it changes. A large one is gzip in base64 (components/shared/document_compression.py).
%%
%% If a file can't be read, that is logged, and the last good configuration stays.
-module(warren_agent_config).

-behaviour(warren_agent_worker).

-export([current/0, decode/1, fence_config/0, list_voters/1, list_observers/1, measured_queues/1,
         outgoing_heartbeats/1, incoming_heartbeats/1]).
-export([start/1, tick/2]).

-export_type([config/0, queue/0, exchange/0, heartbeat/0, link/0, fence/0, role_queue/0, automatic/0]).

%% Vhost and name.
-type queue() :: {binary(), binary()}.
-type exchange() :: {binary(), binary()}.
%% The route of a heartbeat.
-type heartbeat() :: #{link := binary(), source := binary(), target := binary(), vhost := binary(),
                       exchange := binary(), routing_key := binary(), queue := binary()}.
%% feeds: vhost, exchange and queue.
-type link() :: #{name := binary(), kind := binary(), from := binary(), to := binary(),
                  backlog := [queue()], feeds := [{binary(), binary(), binary()}]}.
%% observed: in an observer, the queues of its roles. In a fenced region, those of its observers.
-type config() :: #{region := binary(), queues := [queue()], links := [link()], beats := [heartbeat()],
                    certificates := [#{name := binary(), file := binary()}],
                    fence := unknown | off | fence(), backup := boolean(),
                    observed => [role_queue()], replication => replication()}.
%% sources: the name of the link from each region with a replica here. excluded: by vhost, the patterns of the
%% queues that are not replicated; null for all. The patterns of the vhost <<>> hold in every vhost.
-type replication() :: #{sources := #{binary() => binary()}, excluded := #{binary() => null | [binary()]}}.
%% members: the regions that can be primary. exempt: only if the brokers have a watchdog, the users that it
%% lets in while the region is closed.
-type fence() :: #{region := binary(), members := [binary()],
                   without_quorum := warren_agent_role:without_quorum(),
                   ways := [role_queue()], probe := queue(),
                   port := inet:port_number(), exchanges := [exchange()], exempt => [binary()],
                   automatic => automatic()}.
%% voters: the members, and the witness.
-type automatic() :: #{voters := [binary()], lease_ms := pos_integer(), max_lag_ms := non_neg_integer(),
                       hold_down_ms := non_neg_integer(), max_stall_ms := pos_integer()}.
%% out: vhost and name of a queue that another region empties; in: of one that it fills.
-type role_queue() :: {out | in, binary(), binary()}.

-spec current() -> config().
current() ->
    warren_agent_cache:get(config, #{region => <<>>, queues => [], links => [], beats => [],
                                     certificates => [], fence => unknown, backup => false}).

%% Returns unknown until a configuration has been read.
-spec fence_config() -> unknown | off | fence().
fence_config() -> maps:get(fence, current()).

%% Returns the regions that exchange roles: those that can be primary, and a witness.
-spec list_voters(fence()) -> [binary()].
list_voters(#{automatic := #{voters := Voters}}) -> Voters;
list_voters(#{members := Members}) -> Members.

%% Returns the third regions that answer a fenced one (warren_agent_role_observer).
-spec list_observers(config()) -> [binary()].
list_observers(Config) ->
    [Region || {in, _, <<"warren.role.from.", Region/binary>>} <- maps:get(observed, Config, [])].

%% All queues whose watermark is measured: applications' quorum queues, and those of links.
-spec measured_queues(config()) -> [queue()].
measured_queues(#{queues := Queues, links := Links}) ->
    lists:usort(Queues ++ [Queue || #{backlog := Backlog} <- Links, Queue <- Backlog]).

-spec outgoing_heartbeats(config()) -> [heartbeat()].
outgoing_heartbeats(#{region := Region, beats := Beats}) ->
    [Beat || #{source := Source} = Beat <- Beats, Source =:= Region].

-spec incoming_heartbeats(config()) -> [heartbeat()].
incoming_heartbeats(#{region := Region, beats := Beats}) ->
    [Beat || #{target := Target} = Beat <- Beats, Target =:= Region].

-spec start(warren_agent_worker:context()) -> none | [binary()].
start(_) -> none.

-spec tick(none | [binary()], warren_agent_worker:context()) -> none | [binary()].
tick(Last, #{files := #{config := File}}) ->
    case read_files(File) of
        {ok, Last} -> Last;
        {ok, [Text | Additions] = Texts} ->
            activate(lists:foldl(fun add_owner/2, unpack_and_decode(Text), Additions)),
            %% This process is mostly idle, and would otherwise keep the memory that decoding took.
            true = garbage_collect(),
            Texts;
        {error, Reason} ->
            warren_agent_log:throttled(config, "the configuration can't be read: ~ts: ~ts",
                                       [File, warren_agent_reasons:describe(Reason)]),
            Last
    end.

%% Returns the region's own file, and those that vhosts and links of other owners have put beside it.
-spec read_files(file:filename()) -> {ok, [binary()]} | {error, term()}.
read_files(File) ->
    maybe
        {ok, Text} ?= file:read_file(File),
        Folder = filename:dirname(File),
        {ok, [Text | [Addition || Name <- filelib:wildcard("owner.*.json", Folder),
                                  {ok, Addition} <- [file:read_file(filename:join(Folder, Name))]]]}
    end.

%% Another owner only adds things to measure, so its file never keeps the region's own from counting.
-spec add_owner(binary(), {ok, config()} | {error, term()}) -> {ok, config()} | {error, term()}.
add_owner(Text, {ok, Config}) ->
    case unpack_and_decode(Text) of
        {ok, Addition} ->
            {ok, maps:merge(Config, #{Key => lists:uniq(maps:get(Key, Config) ++ maps:get(Key, Addition))
                                      || Key <- [queues, links, beats, certificates]})};
        {error, Reason} ->
            warren_agent_log:info("the configuration of a vhost or link is not of this version: ~ts",
                                  [warren_agent_reasons:describe(Reason)]),
            {ok, Config}
    end;
add_owner(_, Error) -> Error.

-spec unpack_and_decode(binary()) -> {ok, config()} | {error, term()}.
unpack_and_decode(<<"H4sI", _/binary>> = Packed) ->
    try unpack_and_decode(zlib:gunzip(base64:decode(Packed))) catch error:Reason -> {error, Reason} end;
unpack_and_decode(Text) ->
    %% Never lowered: the workers may still have the data of an earlier configuration.
    warren_agent_cache:put(config_bytes, max(byte_size(Text), warren_agent_cache:get(config_bytes, 0))),
    warren_agent_worker:limit_heap(),
    decode(Text).

-spec activate({ok, config()} | {error, term()}) -> ok.
activate({ok, #{region := Region} = Config}) ->
    warren_agent_cache:put(config, Config),
    warren_agent_log:info("configuration for ~ts: ~b queues, ~b links, ~b heartbeats",
                          [Region
                           | [length(maps:get(Key, Config)) || Key <- [queues, links, beats]]]);
activate({error, Reason}) ->
    warren_agent_cache:increment({failures, ?MODULE}),
    warren_agent_log:info("the configuration is not of this version, the last one stays: ~ts",
                          [warren_agent_reasons:describe(Reason)]).

-spec decode(binary()) -> {ok, config()} | {error, term()}.
decode(Text) -> try {ok, parse_config(json:decode(Text))} catch error:Reason -> {error, Reason} end.

%% Code can arrive before its configuration. That of warren 0.11.0 may have version 2, with the same fields,
%% and heartbeats through streams, which are left out.
-spec parse_config(term()) -> config().
parse_config(#{<<"v">> := Version} = Json) when Version =:= 1; Version =:= 2 ->
    #{region := Region, queues := Queues, links := Links, beats := Beats, certificates := Certificates} =
        pick_fields([region, queues, links, beats, certificates], Json),
    Optional = maps:merge(#{replication => pick_fields([sources, excluded], Replication)
                            || #{<<"replication">> := Replication} <- [Json]},
                          #{observed => parse_role_queues(Given) || #{<<"observed">> := Given} <- [Json]}),
    Optional#{
      region => Region,
      queues => pick_tuples([vhost, queue], Queues),
      links => [parse_link(Link) || Link <- Links],
      beats => [pick_fields([link, source, target, vhost, exchange, routing_key, queue], Beat)
                || Beat <- Beats, not maps:get(<<"stream">>, Beat, false)],
      certificates => [pick_fields([name, file], Certificate) || Certificate <- Certificates],
      backup => maps:get(<<"backup">>, Json, false),
      fence => case Json of
                   #{<<"fence">> := Fence} -> parse_fence(Region, Fence);
                   _ -> off
               end}.

%% Returns the values of these keys. A missing key raises; others are ignored, since a later release may add
%% some.
-spec pick_fields([atom()], map()) -> map().
pick_fields(Keys, Json) -> #{Key => maps:get(atom_to_binary(Key), Json) || Key <- Keys}.

%% Returns the values of these keys as a tuple, for each object in a list.
-spec pick_tuples([atom()], [map()]) -> [tuple()].
pick_tuples(Keys, All) ->
    [list_to_tuple([maps:get(atom_to_binary(Key), Json) || Key <- Keys]) || Json <- All].

-spec parse_link(map()) -> link().
parse_link(Json) ->
    #{backlog := Backlog, feeds := Feeds} = Link =
        pick_fields([name, kind, from, to, backlog, feeds], Json),
    Link#{backlog := pick_tuples([vhost, queue], Backlog),
          feeds := pick_tuples([vhost, exchange, queue], Feeds)}.

%% The document's key for `without_quorum` is `alone`.
-spec parse_fence(binary(), map()) -> fence().
parse_fence(Region, Json) ->
    #{alone := WithoutQuorum, probe := Probe, exchanges := Exchanges} = Fence =
        pick_fields([members, alone, probe, port, exchanges], Json),
    Optional = maps:merge(#{exempt => Users || #{<<"exempt">> := Users} <- [Json]},
                          #{automatic => parse_automatic(Given) || #{<<"automatic">> := Given} <- [Json]}),
    (maps:merge(Optional, maps:with([members, port], Fence)))
        #{region => Region, ways => parse_role_queues(Json),
          without_quorum => maps:get(WithoutQuorum, #{<<"open">> => open, <<"closed">> => closed}),
          probe => hd(pick_tuples([vhost, queue], [Probe])),
          exchanges => pick_tuples([vhost, exchange], Exchanges)}.

-spec parse_role_queues(map()) -> [role_queue()].
parse_role_queues(#{<<"out">> := Out, <<"in">> := In}) ->
    [{Direction, Vhost, Queue} || {Direction, Queues} <- [{out, Out}, {in, In}],
                                  {Vhost, Queue} <- pick_tuples([vhost, queue], Queues)].

-spec parse_automatic(map()) -> automatic().
parse_automatic(Json) -> pick_fields([voters, lease_ms, max_lag_ms, hold_down_ms, max_stall_ms], Json).
