%% Carries out a promotion of this region, whoever raised the epoch: journals it, orders the replay of the old
%% primary's copies, and journals the result. Other regions' promotions are only journaled.
%%
%% Each step can be repeated, so that another agent can go on from the journal.
-module(warden_promotion).

-behaviour(warden_worker).

-export([start/1, tick/2, promotions/0, journal/0, last_replay/0, hold_for_restore/3]).

%% The journal as the brokers have it, and since when this agent is the active one.
-type state() :: #{journal => warden_journal:journal(), since => integer()}.
-type promotion() :: warden_journal:promotion().

%% Global parameters.
-define(JOURNAL, warren_promotions).
-define(REQUEST, warren_promotion_request).

-spec start(warden_worker:context()) -> state().
start(_) -> #{}.

-spec tick(state(), warden_worker:context()) -> state().
tick(State, #{broker := Broker, clock := Clock}) ->
    case {warden_node:is_active(), warden_fence:status()} of
        {true, #{role := {_, _}} = Status} ->
            Since = maps:get(since, State, Clock()),
            try
                #{since => Since, journal => update_journal(load_journal(State, Broker), Status,
                                                            #{now => Clock(), since => Since}, Broker)}
            catch
                throw:{failed, Reason} ->
                    warden_log:failure(?MODULE, journal, "the promotion can't go on yet: ~tp", [Reason]),
                    #{since => Since}
            end;
        _ ->
            warden_cache:put(journal, none),
            #{}
    end.

%% The journal's promotions, for the page /state; null unless this agent has read them as the active one.
-spec promotions() -> null | [promotion()].
promotions() ->
    case journal() of
        #{promotions := Promotions} -> Promotions;
        none -> null
    end.

-spec journal() -> none | warden_journal:journal().
journal() -> warden_cache:get(journal, none).

%% Keeps a region that is about to open closed, if it has to restore its replicas first, or lacks the old
%% primary's last definitions.
-spec hold_for_restore(warden_broker:broker(), warden_role:verdict(), warden_role:memory()) ->
          warden_broker:answer(warden_role:verdict()).
hold_for_restore(Broker, #{open := true, role := {Epoch, _}} = Verdict, #{opened := none}) ->
    case is_held_for_restore(Broker, Epoch) of
        {ok, true} -> {ok, Verdict#{open := false, why := <<"it restores old messages before it opens">>}};
        {ok, false} ->
            case warden_replication:awaits_definitions(Epoch, os:system_time(millisecond)) of
                true ->
                    {ok, Verdict#{open := false, why := <<"it takes the old primary's last definitions">>}};
                false -> {ok, Verdict}
            end;
        Error -> Error
    end;
hold_for_restore(_, Verdict, _) -> {ok, Verdict}.

-spec is_held_for_restore(warden_broker:broker(), non_neg_integer()) -> warden_broker:answer(boolean()).
is_held_for_restore(Broker, Epoch) ->
    maybe
        true ?= is_map_key(replication, warden_config:current()) orelse {ok, false},
        {ok, Text} ?= warden_parameter:read(Broker, ?REQUEST),
        {ok, warden_handover:is_held_for_restore(Epoch, warden_journal:decode_request(Text), journal())}
    end.

%% The epoch of this region's last promotion and the end of its replay, for other regions.
-spec last_replay() -> #{replayed => #{epoch := non_neg_integer(), clock := integer()}}.
last_replay() -> warden_cache:get(last_replay, #{}).

-spec load_journal(state(), warden_broker:broker()) -> warden_journal:journal().
load_journal(#{journal := Journal}, _) -> Journal;
load_journal(_, Broker) ->
    case warden_journal:decode(read_parameter(Broker, ?JOURNAL)) of
        {ok, Journal} -> Journal;
        error -> throw({failed, {?JOURNAL, "is of another version"}})
    end.

-spec update_journal(warden_journal:journal(), map(), map(), warden_broker:broker()) ->
          warden_journal:journal().
update_journal(#{role := Last, promotions := Before} = Journal, #{role := Role, settled := Settled} = Status,
               Times, Broker) ->
    Busy = Role =/= Last orelse not Settled orelse lists:any(fun warden_journal:is_running/1, Before),
    #{promotions := Promotions} = Advanced =
        if Busy -> advance_all(Journal, Status, collect_view(Status, Times, Broker), Broker);
           true -> Journal
        end,
    Messages = warden_role_sync:last_messages(),
    Next = Advanced#{promotions := [record_replay_end(Promotion, Messages) || Promotion <- Promotions]},
    _ = Next =:= Journal orelse write_parameter(Broker, ?JOURNAL, warden_journal:encode(Next)),
    warden_cache:put(journal, Next),
    warden_cache:put(last_replay,
                     #{replayed => #{epoch => Epoch, clock => Clock}
                       || #{state := <<"done">>, epoch := Epoch, clock := Clock} <- Promotions}),
    Next.

-spec collect_view(map(), map(), warden_broker:broker()) -> warden_takeover:view().
collect_view(#{role := Role, region := Region, boot := Boot}, #{now := Now, since := Since}, Broker) ->
    Config = warden_config:current(),
    #{region => Region, boot => Boot, now => Now, since => Since, config => Config,
      replicas => warden_handover:select_replicas(Config,
                                                  maps:get(replicas, warden_replication:last_report())),
      found => lists:foldl(fun(Kind, All) -> maps:merge(All, warden_cache:entries_of_kind(Kind)) end, #{},
                           [beat, told, first]),
      lost => unwrap(warden_broker_store:read_lost_regions(Broker, Role)),
      request => warden_journal:decode_request(read_parameter(Broker, ?REQUEST))}.

-spec advance_all(warden_journal:journal(), map(), warden_takeover:view(), warden_broker:broker()) ->
          warden_journal:journal().
advance_all(Journal, #{role := {_, Whose} = Role} = Status, View, Broker) ->
    #{promotions := Promotions} = Recorded = warden_journal:record_role(Role, View, Journal),
    vouch_for_boot(Promotions, Status, View, Broker),
    {Advanced, _} =
        lists:mapfoldl(fun(Promotion, Previous) ->
                               %% With active-active, each region's copies have a promotion of their own.
                               {advance(Promotion, Previous, View, Broker),
                                if is_binary(Whose) -> Promotion; true -> none end}
                       end, none, Promotions),
    Recorded#{promotions := Advanced}.

%% Whoever names the old primary as lost confirms that it serves nobody. So the region opens without a
%% majority, but only in the run of its brokers in which it was promoted.
-spec vouch_for_boot([promotion()], map(), warden_takeover:view(), warden_broker:broker()) -> ok.
vouch_for_boot(Promotions, #{settled := false, role := {Epoch, _}, boot := Boot}, #{lost := Lost}, Broker) ->
    _ = [write_parameter(Broker, warren_promoted, [{<<"boot">>, Boot}, {<<"epoch">>, Epoch}])
         || #{epoch := At, boot := In, from := From} <- Promotions, {At, In} =:= {Epoch, Boot},
            lists:member(From, Lost)],
    ok;
vouch_for_boot(_, _, _, _) -> ok.

-spec advance(promotion(), none | promotion(), warden_takeover:view(), warden_broker:broker()) -> promotion().
advance(#{state := <<"waiting">>} = Waiting, Previous, View, Broker) ->
    {Promotion, Orders} = warden_takeover:advance(Waiting, Previous, View),
    maps:foreach(fun(Source, Order) -> order_replay(Source, Order, Broker) end, Orders),
    Promotion;
advance(#{state := <<"replaying">>, method := <<"replica">>, from := From} = Promotion, _,
        #{now := Now, replicas := Replicas, config := Config}, _) ->
    %% While the plugin does not answer, a replica beside copies is not among those that are used.
    Unknown = #{From => unknown || is_map_key(replication, Config)},
    warden_handover:finish_restore(Promotion, maps:merge(Unknown, Replicas), Now);
advance(#{state := <<"replaying">>, id := Id, marks := Watermarks, lacking := Lacking} = Promotion, _,
        #{now := Now}, Broker) ->
    Results = [read_result(Source, Id, Broker) || Source := _ <- maps:iterator(Watermarks, ordered)],
    case lists:member(running, Results) of
        true -> Promotion;
        false ->
            Delivered = lists:sum([Count || {Count, _} <- Results]),
            warden_log:info("promotion ~ts: ~b messages replayed", [Id, Delivered]),
            Promotion#{state := <<"done">>, delivered => Delivered, ended => Now, clock => Now,
                       lacking := Lacking ++ lists:append([Why || {_, Why} <- Results])}
    end;
advance(Promotion, _, _, _) -> Promotion.

%% An order with the same id is that of an earlier agent, or of the command that requested the promotion.
-spec order_replay(binary(), warden_replay_order:order(), warden_broker:broker()) -> ok.
order_replay(Source, #{id := Id} = Order, Broker) ->
    _ = is_ordered(Source, Id, Broker)
        orelse write_parameter(Broker, warden_replay_order:order_parameter(Source),
                               warden_replay_order:encode_order(Order)),
    warden_worker:wake(warden_replay).

-spec is_ordered(binary(), binary(), warden_broker:broker()) -> boolean().
is_ordered(Source, Id, Broker) ->
    case warden_replay_order:decode_order(read_parameter(Broker,
                                                         warden_replay_order:order_parameter(Source))) of
        {ok, #{id := Id}} -> true;
        _ -> false
    end.

%% The number of messages that a finished replay delivered, and why some may be missing.
-spec read_result(binary(), binary(), warden_broker:broker()) -> running | {non_neg_integer(), [binary()]}.
read_result(Source, Id, Broker) ->
    Text = read_parameter(Broker, warden_replay_order:progress_parameter(Source)),
    {Of, Progress} =
        warden_replay_order:decode_progress(Text),
    Jobs = maps:values(Progress),
    case Of =:= Id andalso lists:all(fun(Job) -> maps:get(state, Job, none) =:= <<"done">> end, Jobs) of
        true ->
            {lists:sum([maps:get(delivered, Job, 0) || Job <- Jobs]),
             [<<"the copy of ", Exchange/binary, " starts too late for ", Queue/binary>>
              || #{short_ms := Short, exchange := Exchange, queues := [Queue | _]} <- Jobs,
                 is_integer(Short)]};
        false ->
            case is_ordered(Source, Id, Broker) of
                true -> running;
                false -> {0, [<<"another replay of ", Source/binary, " replaced this one">>]}
            end
    end.

%% The promoted region reports when its replay ended.
-spec record_replay_end(promotion(), #{binary() => map()}) -> promotion().
record_replay_end(#{state := <<"observed">>, epoch := Epoch, to := To} = Promotion, Messages) ->
    case Messages of
        #{To := #{replayed := #{epoch := Epoch, clock := Clock}}} -> Promotion#{clock => Clock};
        _ -> Promotion
    end;
record_replay_end(Promotion, _) -> Promotion.

-spec read_parameter(warden_broker:broker(), atom()) -> term().
read_parameter(Broker, Name) -> unwrap(warden_parameter:read(Broker, Name)).

-spec write_parameter(warden_broker:broker(), atom(), term()) -> ok.
write_parameter(Broker, Name, Value) ->
    case warden_parameter:write(Broker, Name, Value) of
        ok -> ok;
        {error, Reason} -> throw({failed, Reason})
    end.

-spec unwrap(warden_broker:answer(Value)) -> Value.
unwrap({ok, Value}) -> Value;
unwrap({error, Reason}) -> throw({failed, Reason}).
