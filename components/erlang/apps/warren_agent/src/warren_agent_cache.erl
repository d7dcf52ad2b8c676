%% The ETS table through which the agent's workers share their results with each other and with the HTTP
%% pages.
%%
%% Each worker writes under keys of its own, so that none depends on another one running. The
%% configuration is a persistent term instead: it can have megabytes, which ETS would copy for each reader.
-module(warren_agent_cache).

-export([new/0, put/2, get/2, entries_of_kind/1, entries_of_kinds/1, delete/1, increment/1]).

-export_type([key/0]).

-type key() :: atom() | tuple().

%% The table lives as long as the calling process.
-spec new() -> ok.
new() ->
    ?MODULE = ets:new(?MODULE, [named_table, public, set, {read_concurrency, true}]),
    _ = persistent_term:erase(?MODULE),
    ok.

-spec put(key(), term()) -> ok.
put(config, Value) -> persistent_term:put(?MODULE, Value);
put(Key, Value) ->
    true = ets:insert(?MODULE, {Key, Value}),
    ok.

-spec get(key(), Default) -> term() | Default.
get(config, Default) -> persistent_term:get(?MODULE, Default);
get(Key, Default) ->
    case ets:lookup(?MODULE, Key) of
        [{_, Value}] -> Value;
        [] -> Default
    end.

-spec entries_of_kind(atom()) -> #{key() => term()}.
entries_of_kind(Kind) ->
    maps:from_list(ets:select(?MODULE, [{{'$1', '_'}, [{'=:=', {element, 1, '$1'}, Kind}], ['$_']}])).

-spec entries_of_kinds([atom()]) -> #{key() => term()}.
entries_of_kinds(Kinds) -> #{Key => Value || Kind <- Kinds, Key := Value <- entries_of_kind(Kind)}.

%% Deletes the entries of these kinds.
-spec delete([atom()]) -> ok.
delete(Kinds) ->
    lists:foreach(fun(Key) -> true = ets:delete(?MODULE, Key) end, maps:keys(entries_of_kinds(Kinds))).

-spec increment(key()) -> ok.
increment(Key) ->
    _ = ets:update_counter(?MODULE, Key, 1, {Key, 0}),
    ok.
