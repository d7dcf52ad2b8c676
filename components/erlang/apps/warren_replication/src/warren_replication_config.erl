%% The plugin's configuration: the global parameter `warren_replication`, a JSON text of version 1 that
%% components/links/replication.py writes. Links of other owners add their queues by `warren_linked`,
%% and their vhosts ask for the conversion by `warren_converting`.
-module(warren_replication_config).

-export([read/0, decode/1, add_linked/2, is_vhost_included/2, is_queue_included/3, is_ordered/2,
         is_backed_up/2, is_reserved/1, read_text/0, is_synchronous/2, is_selected/3, is_linked/3,
         is_name_included/3, is_converting/2, is_vhost_synchronous/2]).

-export_type([config/0]).

%% vhost: warren's own. peers: the URIs of each other region. excluded: by vhost, the patterns of the queues
%% that are left out, or all; ordered: of those that keep their order. backed_up: the pattern of the queues
%% whose messages this region backs up. converting: the vhosts that convert queues which ask for `classic`;
%% none until all brokers know converted queues. linked: the queues that links from the primary consume.
%% clusters: the other regions' cluster names.
-type config() :: #{region := binary(), vhost := binary(), peers := #{binary() => [binary()]},
                    excluded := selection(), ordered := selection(), backed_up := none | binary(),
                    converting := none | [binary()], synchronous := none | synchronous(),
                    linked := selection(), clusters := [binary()]}.
%% without_standby: `refuse` or `continue`. timeout: milliseconds after which a publish is rejected.
-type synchronous() :: #{queues := selection(), without_standby := binary(), timeout := pos_integer()}.
-type selection() :: #{binary() => all | [binary()]}.

%% The key of a selection's patterns that hold in every vhost.
-define(ALL_VHOSTS, <<>>).

-spec read() -> none | config().
read() ->
    case decode(read_text()) of
        none -> none;
        Config -> add_linked(warren_replication_series:read_global(warren_linked), Config)
    end.

%% Each entry is a JSON text with a vhost and a pattern. Pure.
-spec add_linked(not_found | [binary()], config()) -> config().
add_linked(not_found, Config) -> Config;
add_linked(Entries, #{linked := Linked} = Config) ->
    Added = maps:groups_from_list(fun hd/1, fun lists:last/1, lists:map(fun json:decode/1, Entries)),
    Config#{linked := maps:merge_with(fun(_, Own, More) -> Own ++ More end, Linked, Added)}.

%% `warren_converting` is no part of the configuration, whose change restarts the replication.
-spec is_converting(binary(), config()) -> boolean().
is_converting(Vhost, #{converting := Vhosts}) ->
    case warren_replication_series:read_global(warren_converting) of
        [_ | _] = Added -> lists:member(Vhost, Added ++ Vhosts);
        _ -> lists:member(Vhost, Vhosts)
    end.

-spec read_text() -> not_found | binary().
read_text() -> warren_replication_series:read_global(warren_replication).

-spec decode(not_found | binary()) -> none | config().
decode(not_found) -> none;
decode(Text) ->
    #{<<"v">> := 1, <<"region">> := Region, <<"vhost">> := Vhost, <<"peers">> := Peers,
      <<"excluded">> := Excluded} = Json = json:decode(Text),
    #{region => Region, vhost => Vhost, peers => Peers, backed_up => maps:get(<<"backed_up">>, Json, none),
      excluded => decode_selection(Excluded), converting => maps:get(<<"converting">>, Json, none),
      synchronous => decode_synchronous(maps:get(<<"synchronous">>, Json, none)),
      linked => decode_selection(maps:get(<<"linked">>, Json, #{})),
      clusters => maps:get(<<"clusters">>, Json, []),
      ordered => decode_selection(maps:get(<<"ordered">>, Json, #{}))}.

-spec decode_synchronous(none | map()) -> none | synchronous().
decode_synchronous(none) -> none;
decode_synchronous(#{<<"queues">> := Queues, <<"without_standby">> := Choice, <<"timeout_ms">> := Timeout}) ->
    #{queues => decode_selection(Queues), without_standby => Choice, timeout => Timeout}.

-spec decode_selection(map()) -> selection().
decode_selection(Json) ->
    #{Vhost => case Patterns of null -> all; _ -> Patterns end || Vhost := Patterns <- Json}.

%% warren's own vhosts are not: that of the replication, and the temporary ones of its commands.
-spec is_vhost_included(binary(), config()) -> boolean().
is_vhost_included(<<"warren.", _/binary>>, _) -> false;
is_vhost_included(<<"warren-load-", _/binary>>, _) -> false;
is_vhost_included(Vhost, #{excluded := Excluded}) -> maps:get(Vhost, Excluded, []) =/= all.

-spec is_queue_included(binary(), binary(), config()) -> boolean().
is_queue_included(Vhost, Name, #{excluded := Excluded} = Config) ->
    is_name_included(Vhost, Name, Config) andalso not is_selected(Vhost, Name, Excluded).

%% Of warren's and RabbitMQ's own queues, only the outbound queues of links from the primary are.
-spec is_name_included(binary(), binary(), config()) -> boolean().
is_name_included(Vhost, Name, #{linked := Linked} = Config) ->
    is_vhost_included(Vhost, Config) andalso (not is_reserved(Name) orelse is_selected(Vhost, Name, Linked)).

%% Says whether a link from the primary consumes a queue whose messages the next primary gets.
-spec is_linked(binary(), binary(), config()) -> boolean().
is_linked(Vhost, Name, #{linked := Linked} = Config) ->
    is_selected(Vhost, Name, Linked) andalso is_queue_included(Vhost, Name, Config).

-spec is_ordered(#{vhost := binary(), name := binary(), arguments := list(), _ => _}, config()) -> boolean().
is_ordered(#{vhost := Vhost, name := Name, arguments := Arguments}, #{ordered := Ordered} = Config) ->
    (lists:member({<<"x-single-active-consumer">>, bool, true}, Arguments)
     orelse is_selected(Vhost, Name, Ordered))
        andalso is_queue_included(Vhost, Name, Config).

-spec is_synchronous(QuorumQueue :: tuple(), config()) -> boolean().
is_synchronous({resource, Vhost, queue, Name}, #{synchronous := #{queues := Selection}} = Config) ->
    is_selected(Vhost, Name, Selection) andalso is_queue_included(Vhost, Name, Config).

%% Says whether a vhost may have synchronous queues. Each publish asks.
-spec is_vhost_synchronous(binary(), config()) -> boolean().
is_vhost_synchronous(Vhost, #{synchronous := #{queues := Selection}} = Config) ->
    is_map_key(Vhost, Selection)
        orelse (is_map_key(?ALL_VHOSTS, Selection) andalso is_vhost_included(Vhost, Config));
is_vhost_synchronous(_, _) -> false.

-spec is_selected(binary(), binary(), selection()) -> boolean().
is_selected(Vhost, Name, Selection) ->
    matches_any(Name, maps:get(Vhost, Selection, []))
        orelse matches_any(Name, maps:get(?ALL_VHOSTS, Selection, [])).

-spec matches_any(binary(), all | [binary()]) -> boolean().
matches_any(_, all) -> true;
matches_any(Name, Patterns) ->
    lists:any(fun(Pattern) -> re:run(Name, Pattern, [{capture, none}]) =:= match end, Patterns).

-spec is_backed_up(#{id := binary(), name := binary(), _ => _}, config()) -> boolean().
is_backed_up(#{id := Id, name := Name}, #{backed_up := Pattern}) ->
    Pattern =/= none andalso not warren_replication_streams:is_stream(Id) andalso not is_reserved(Name)
        andalso re:run(Name, Pattern, [{capture, none}]) =:= match.

%% Says whether a name is one of warren's or RabbitMQ's own.
-spec is_reserved(binary()) -> boolean().
is_reserved(<<"warren.", _/binary>>) -> true;
is_reserved(<<"warren-load-", _/binary>>) -> true;
is_reserved(<<"federation: ", _/binary>>) -> true;
is_reserved(<<"amq.", _/binary>>) -> true;
is_reserved(Name) -> Name =:= <<>>.
