%% What the agent has asked for, and what the workers report, on the broker of the store's leader.
-module(warren_replication_status).

-export([new/0, direct/1, read_directive/0, can_restore/1, can_append/1, is_taking_over/1, update/2,
         read_fields/1, read_field/2, list_blocked/1, record_error/2, clear_error/1]).

-export_type([directive/0, report/0]).

%% restore: the regions whose messages go into this region's queues, unless they know a higher epoch.
%% adopt: those whose definitions are created where they are missing, each with a token that the report
%% repeats.
%% follow: the primary, if this region is a standby. release: whether it is closed and serves nobody.
%% open: whether applications can use it. promoting: the regions whose traffic it is taking over. Both are
%% missing while that is unknown. sync_record: what the primary's agent knows (warren_replication_sync_state).
%% switching: those of `promoting` that hand over in a switchover, in which each queue keeps its order.
%% opening: the primary's streams have to be prepared (warren_replication_opening).
-type directive() :: #{epoch := non_neg_integer(), restore := [binary()], adopt := #{binary() => binary()},
                       follow := none | binary(), release := boolean(), open => boolean(),
                       promoting => [binary()], sync_record => #{latest := _, recorded := boolean()},
                       switching => [binary()], opening => warren_replication_opening:opening()}.
%% replicas: by region; warren_replication_machine:summarize/1, and what its workers have added.
%% unreleased: how many messages that another region has restored are still in this one's queues, and when
%% they were counted. streams: their `count`, the epoch for which they are `prepared`, and their `mismatches`.
-type report() :: #{now := integer(), replicas := #{binary() => map()}, unreleased := map(),
                    synchronous := off | map(), streams := map()}.
-type part() :: unreleased | synchronous | claims | drained | streams |
                {replica | history | definitions | restore | sender, binary()}.

%% Milliseconds for which a directive holds. Without an agent nobody knows whether it is still right.
-define(LEASE, 5000).
%% Milliseconds after which a worker that has not failed again counts as working.
-define(ERROR_LASTS, 40_000).
%% Milliseconds for which a notice is reported.
-define(NOTICE_LASTS, 86_400_000).
%% Queues that an error names.
-define(NAMED, 20).

-spec new() -> ok.
new() ->
    ?MODULE = ets:new(?MODULE, [named_table, public]),
    ok.

-spec direct(directive()) -> report().
direct(Directive) ->
    true = ets:insert(?MODULE, {directive, {erlang:monotonic_time(millisecond), Directive}}),
    #{peers := Peers} = Config = warren_replication_config:read(),
    %% First what the workers say: the store then has at least what they speak of.
    Reports = #{Peer => (read_fields({replica, Peer}))#{errors => list_errors(Peer)} || Peer := _ <- Peers},
    Unreleased = read_fields(unreleased),
    Stored = warren_replication_store:query(summarize, []),
    Ahead = warren_replication_owner_revisions:list_ahead(Config),
    #{now => os:system_time(millisecond), unreleased => Unreleased, synchronous => describe_confirms(Config),
      streams => describe_streams(Directive, Config),
      replicas => #{Peer => describe_replica(Peer, maps:get(Peer, Stored, #{}), Reported,
                                             lists:member(Peer, Ahead))
                    || Peer := Reported <- Reports}}.

%% A closed primary without streams opens at once. The old primary's last definitions may just have brought
%% its first stream, so that count must not be older than the report of those definitions.
-spec describe_streams(directive(), warren_replication_config:config()) -> map().
describe_streams(#{follow := Primary} = Directive, Config) ->
    case {read_fields(streams), Primary, maps:get(open, Directive, false)} of
        {#{count := 0} = Fields, none, false} ->
            Fields#{count := length(warren_replication_queues:list_streams(Config))};
        {Fields, _, _} -> Fields
    end.

%% Without a synchronizer no confirm is released.
-spec describe_confirms(warren_replication_config:config()) -> off | map().
describe_confirms(#{synchronous := none}) -> off;
describe_confirms(#{synchronous := #{without_standby := Choice}}) ->
    Now = warren_replication_clock:now_ms(),
    Stopped = #{state => refusing, proposal => none, wait_ms => 0, queues => null, uncovered => [],
                without_standby => Choice},
    case maps:take(reported, read_fields(synchronous)) of
        {Time, Fields} when Now - Time < ?LEASE -> maps:merge(Stopped, Fields);
        _ -> Stopped
    end.

%% blocked: how many of its messages can't be restored for now. outdated: whether this region lacks something
%% that the stack has declared, by what it knows of that one. lacks_owners: whether that is of a component.
-spec describe_replica(binary(), map(), map(), boolean()) -> map().
describe_replica(Peer, Stored, #{errors := Errors} = Reported, LacksOwners) ->
    Since = os:system_time(millisecond) - ?NOTICE_LASTS,
    Undecodable = #{messages => describe_undecodable(Names) || #{undecodable := [_ | _] = Names} <- [Stored]},
    Told = warren_replication_store:inspect(find_definition, [Peer, warren_replication_revision:key()]),
    (maps:merge_with(fun choose_later/3, maps:remove(undecodable, Stored), Reported))
        #{blocked => warren_replication_store:inspect(count_messages, [Peer, list_blocked(Peer)]),
          lacks_owners => LacksOwners,
          outdated => LacksOwners
              orelse warren_replication_revision:is_outdated(warren_replication_revision:read(), Told),
          errors := maps:merge(Errors, Undecodable),
          notices => [Notice || #{time := Time} = Notice <- maps:get(notices, Stored, []), Time > Since]}.

-spec describe_undecodable([binary()]) -> binary().
describe_undecodable(Names) ->
    warren_replication_reasons:describe({text, ["messages of ",
                                                lists:join(", ", lists:sublist(Names, ?NAMED)), ": ",
                                                warren_replication_reasons:describe(undecodable)]}).

-spec list_blocked(binary()) -> [warren_replication_wire:id()].
list_blocked(Source) -> ets:lookup_element(?MODULE, {field, {restore, Source}, blocked}, 2, []).

%% The store has the time of the last complete round only when it was written to.
-spec choose_later(complete_until, none | integer(), integer()) -> integer().
choose_later(complete_until, none, Reported) -> Reported;
choose_later(complete_until, Stored, Reported) -> max(Stored, Reported).

-spec read_directive() -> directive().
read_directive() ->
    Now = erlang:monotonic_time(millisecond),
    case ets:lookup_element(?MODULE, directive, 2, none) of
        {Time, Directive} when Now - Time < ?LEASE -> Directive;
        _ -> #{epoch => 0, restore => [], adopt => #{}, follow => none, release => false}
    end.

%% A region that was cut off may hear from its successor here before its agent does. A promotion
%% creates the definitions first, since a restored message may become a dead letter at once.
-spec can_restore(binary()) -> boolean().
can_restore(Source) ->
    #{epoch := Epoch, restore := Sources, adopt := Tokens} = read_directive(),
    Adopted = read_field({replica, Source}, adopted),
    lists:member(Source, Sources) andalso maps:get(Source, Tokens, Adopted) =:= Adopted andalso
        ets:lookup_element(?MODULE, {field, {replica, Source}, epoch}, 2, 0) =< Epoch.

%% A standby's streams get every region's messages at once: nobody consumes them there.
-spec can_append(binary()) -> boolean().
can_append(Source) ->
    maps:get(follow, read_directive()) =/= none orelse is_taking_over(Source) orelse can_restore(Source).

%% Says whether this region succeeds a primary, and is not open yet.
-spec is_taking_over(binary()) -> boolean().
is_taking_over(Source) ->
    case read_directive() of
        #{open := false, opening := #{from := Source}} -> true;
        #{open := false, promoting := Sources} ->
            lists:member(Source, Sources) andalso warren_replication_role:read_primary() =/= none;
        _ -> false
    end.

%% Each field has one worker that writes it.
-spec update(part(), map()) -> ok.
update(Part, Fields) ->
    true = ets:insert(?MODULE, [{{field, Part, Key}, Value} || Key := Value <- Fields]),
    ok.

-spec read_fields(part()) -> map().
read_fields(Part) -> #{Key => Value || [Key, Value] <- ets:match(?MODULE, {{field, Part, '$1'}, '$2'})}.

-spec read_field(part(), term()) -> none | term().
read_field(Part, Key) -> ets:lookup_element(?MODULE, {field, Part, Key}, 2, none).

-spec record_error(warren_replication_coordinator:worker(), term()) -> ok.
record_error(Worker, Reason) ->
    Text = warren_replication_reasons:describe(Reason),
    true = ets:insert(?MODULE, {{error, Worker}, {erlang:monotonic_time(millisecond), Text}}),
    ok.

-spec clear_error(warren_replication_coordinator:worker()) -> ok.
clear_error(Worker) ->
    true = ets:delete(?MODULE, {error, Worker}),
    ok.

-spec list_errors(binary()) -> #{atom() => binary()}.
list_errors(Peer) ->
    Now = erlang:monotonic_time(millisecond),
    #{Kind => Text || [Kind, Time, Text] <- ets:match(?MODULE, {{error, {'$1', Peer}}, {'$2', '$3'}}),
                      Kind =/= sender, Now - Time < ?ERROR_LASTS}.
