%% The agent's only way into the application warren_copies, which a region has only with standby copies.
%% Each function has the answer for a region without them.
-module(warren_agent_copies).

-export([load_workers/0, describe/3, list_sizes/0, fill_heartbeat/3, scan_logs/5]).
-export([assess_source/2, last_watermarks/2, plan_replays/3, order_replays/2, finish_replay/3]).

-type broker() :: warren_agent_broker:broker().
-type config() :: warren_agent_config:config().
-type promotion() :: warren_agent_journal:promotion().
-type view() :: warren_agent_takeover:view().

%% Looks for the application, once at the agent's start, and returns its workers.
-spec load_workers() -> [{module(), pos_integer()}].
load_workers() ->
    _ = code:ensure_loaded(warren_copies),
    call(warren_copies, list_workers, [], []).

%% Returns the copies that this region keeps, and the watermarks that came through them, for the pages.
-spec describe(config(), Cached :: map(), integer()) -> #{copies := [map()], marks := [map()]}.
describe(Config, Cached, Now) ->
    call(warren_copies, describe, [Config, Cached, Now], #{copies => [], marks => []}).

-spec list_sizes() -> [map()].
list_sizes() -> call(warren_copies, list_sizes, [], []).

%% Returns what a heartbeat says of the copies that take its route.
-spec fill_heartbeat({binary(), binary(), binary()}, config(), Watermarks :: map()) -> map().
fill_heartbeat(Route, Config, Watermarks) ->
    call(warren_copies, fill_heartbeat, [Route, Config, Watermarks], #{marks => #{}, holes => []}).

%% Counts the messages of copied queues that passed no copied exchange, going on from the last scans.
-spec scan_logs(broker(), [tuple()], map(), map(), integer()) -> map().
scan_logs(Broker, Subjects, Queues, Before, Now) ->
    call(warren_copies_scans, scan_logs, [Broker, Subjects, Queues, Before, Now], #{}).

%% When copies are turned on, the configuration may arrive before the code. A promotion waits for it then.
-spec assess_source(promotion(), view()) -> warren_agent_takeover:readiness().
assess_source(Promotion, #{config := Config} = View) ->
    Default = case {warren_agent_config:local_copies(Config), Promotion} of
                  {[], #{closed := _}} -> caught_up;
                  {[], _} -> behind;
                  _ -> unknown
              end,
    call(warren_copies_takeover, assess_source, [Promotion, View], Default).

-spec last_watermarks(binary(), view()) -> warren_agent_journal:watermarks().
last_watermarks(Source, View) -> call(warren_copies_takeover, last_watermarks, [Source, View], #{}).

%% Returns the promotion as it is journaled during its replay, and the orders for that by source.
-spec plan_replays(promotion(), none | promotion(), view()) -> {promotion(), map()}.
plan_replays(#{from := From} = Promotion, Previous, #{now := Now} = View) ->
    Empty = Promotion#{state := <<"replaying">>, ordered => Now, marks => #{},
                       lacking => [<<"no messages of ", From/binary, " are replicated to this region">>]},
    call(warren_copies_takeover, plan_replays, [Promotion, Previous, View], {Empty, #{}}).

-spec order_replays(map(), broker()) -> ok.
order_replays(Orders, Broker) -> call(warren_copies_promotion, order_replays, [Orders, Broker], ok).

%% A replay whose copies were turned off never counts as done.
-spec finish_replay(promotion(), integer(), broker()) -> promotion().
finish_replay(#{marks := Watermarks} = Promotion, Now, _) when map_size(Watermarks) =:= 0 ->
    Promotion#{state := <<"done">>, delivered => 0, ended => Now, clock => Now};
finish_replay(Promotion, Now, Broker) ->
    call(warren_copies_promotion, finish_replay, [Promotion, Now, Broker], Promotion).

-spec call(module(), atom(), [term()], term()) -> term().
call(Module, Function, Arguments, Default) ->
    case erlang:module_loaded(warren_copies) of
        true -> apply(Module, Function, Arguments);
        false -> Default
    end.
