%% Frees the members of streams that the streams' coordinator would never start again.
%%
%% The coordinator marks a member as `updating` while it gives that member new limits, and reports a failure
%% under another name, so that the mark stays. For example, a broker freezes just before a standby raises a
%% stream's limit (warren_replication_retention). When that broker returns, its member is not started. This
%% reports the failure under the right name, as a new leader of the coordinator does.
-module(warren_replication_stuck_members).

-export([run/1]).
%% Called in the coordinator.
-export([list_updating/1]).

%% The stream's id, the member's node, and the index of the command that began the update.
-type update() :: {string(), node(), non_neg_integer()}.

%% Milliseconds between two looks, which is as long as the coordinator waits for a member.
-define(INTERVAL, 5000).
%% Positions in #rabbit_stream_coordinator{}, #stream{} and #member{}.
-define(STREAMS, 2).
-define(MEMBERS, 7).
-define(CURRENT, 5).

-spec run(warren_replication_config:config()) -> no_return().
run(_) -> watch_updates([]).

-spec watch_updates(Before :: [update()]) -> no_return().
watch_updates(Before) ->
    timer:sleep(?INTERVAL),
    %% A region has no coordinator until its first stream.
    Updates = case ra:local_query({rabbit_stream_coordinator, node()}, {?MODULE, list_updating, []}) of
                  {ok, {_, Found}, _} -> Found;
                  _ -> []
              end,
    _ = [rabbit_stream_coordinator:process_command(
           {action_failed, Id, #{action => updating, node => Node, index => Index, epoch => 0}})
         || {Id, Node, Index} = Update <- Updates, lists:member(Update, Before)],
    watch_updates(Updates).

-spec list_updating(Coordinator :: tuple()) -> [update()].
list_updating(Coordinator) ->
    [{Id, Node, Index} || Id := Stream <- element(?STREAMS, Coordinator),
                          Node := Member <- element(?MEMBERS, Stream),
                          {updating, Index} <- [element(?CURRENT, Member)]].
