%% Makes this region's definitions follow those of another one.
%%
%% A standby follows the primary: it creates, changes and deletes what the primary has. A region that takes
%% over another one's traffic only creates what it lacks. Of what the stack declares, a standby copies only
%% what it has missed (warren_replication_declared).
-module(warren_replication_follower).

-export([run/2, is_following/1, will_replace/3, plan_changes/4]).

-import(warren_replication_clock, [now_ms/0]).

-type key() :: warren_replication_definitions:key().
-type objects() :: warren_replication_definitions:objects().
-type config() :: warren_replication_config:config().
-type task() :: none | {follow | adopt, objects(), Deleted :: [key()]}.
-type change() :: warren_replication_objects:change().

%% Milliseconds.
-define(INTERVAL, 100).
%% Milliseconds after which a change that has failed is tried again.
-define(RETRY_AFTER, 2000).
%% The pause after a comparison, as a multiple of the time that it took, and in milliseconds at most.
-define(PAUSE, 10).
-define(LONGEST_PAUSE, 1000).
%% What an object needs comes before it.
-define(ORDER,
        [<<"vhosts">>, <<"deletion-protection">>, <<"users">>, <<"permissions">>, <<"topic-permissions">>,
         <<"policies">>, <<"parameters">>, <<"exchanges">>, <<"queues">>, <<"bindings">>, <<"rings">>,
         <<"owners">>]).

-spec run(binary(), config()) -> no_return().
run(Source, Config) -> run(Source, Config, {none, warren_replication_metadata:new(), infinity}).

%% The definitions are compared only when the directive or either region's definitions have changed, or a
%% retry is due.
-spec run(binary(), config(),
          {Cause :: term(), warren_replication_metadata:position(), integer() | infinity}) ->
          no_return().
run(Source, Config, {Last, Before, Retry}) ->
    Directive = warren_replication_status:read_directive(),
    warren_replication_inheritance:record_opening(Source, Directive),
    Followed = find_followed(Source, Directive),
    warren_replication_status:update({replica, Source}, #{Key => 0 || Key := 0 <- Followed}),
    Cause = {Directive, warren_replication_status:read_field({definitions, Source}, arrival)},
    {Changed, Position} = warren_replication_metadata:detect_change(Before),
    Due = case Cause =/= Last orelse Changed orelse now_ms() >= Retry of
              true -> carry_out(Source, find_task(Source, Directive), Config);
              false -> Retry
          end,
    Adopted = #{adopted => Token || #{adopt := #{Source := Token}} <- [Directive]},
    warren_replication_status:update({replica, Source}, maps:merge(Followed, Adopted)),
    timer:sleep(?INTERVAL),
    run(Source, Config, {Cause, Position, Due}).

%% Says whether this region's definitions may still change after another one's. Nobody may follow them then:
%% an old primary would undo its own last changes.
-spec is_following(config()) -> boolean().
is_following(#{peers := Peers}) ->
    not maps:get(open, warren_replication_status:read_directive(), false) andalso
        lists:any(fun is_integer/1, [warren_replication_status:read_field({replica, Peer}, followed_until)
                                     || Peer := _ <- Peers]).

%% Says whether the definitions that this region follows would delete or replace a queue, if the queue had any
%% of these lists of arguments.
-spec will_replace(binary(), key(), [list()]) -> boolean().
will_replace(Source, Key, Candidates) ->
    case find_task(Source, warren_replication_status:read_directive()) of
        {follow, #{Key := Wanted}, _} when is_list(Wanted) ->
            lists:any(fun(Arguments) -> lists:sort(Arguments) =/= Wanted end, Candidates);
        {follow, _, Deleted} -> lists:member(Key, Deleted);
        _ -> false
    end.

%% Returns what to report after the next comparison: up to which time a promoted standby has the old primary's
%% definitions. Its agent waits for that before it opens.
-spec find_followed(binary(), warren_replication_status:directive()) -> #{followed_until => none | integer()}.
find_followed(Source, #{follow := Source}) -> #{followed_until => 0};
find_followed(Source, #{promoting := Sources}) ->
    Until = warren_replication_status:read_field({replica, Source}, acknowledged_until),
    case lists:member(Source, Sources) of
        false -> #{followed_until => none};
        true ->
            Work = warren_replication_store:inspect(list_work, [Source, standby]),
            case [Id || Id := #{ended := _} <- Work] of
                [] -> #{followed_until => Until};
                _ -> #{}
            end
    end;
find_followed(_, _) -> #{}.

%% A promoted standby goes on following until it opens. It adopts once: what applications delete stays
%% deleted.
-spec find_task(binary(), warren_replication_status:directive()) -> task().
find_task(Source, #{follow := Source, epoch := Epoch}) ->
    case warren_replication_store:query(get_definitions, [Source]) of
        {#{serving := Epoch, objects := Objects}, Deleted} -> build_following(Objects, Deleted);
        _ -> none
    end;
find_task(Source, #{adopt := Tokens, epoch := Epoch} = Directive) ->
    Adopted = warren_replication_status:read_field({replica, Source}, adopted),
    IsAdopted = maps:find(Source, Tokens) =:= {ok, Adopted},
    IsPromoting = lists:member(Source, maps:keys(Tokens) ++ maps:get(promoting, Directive, [])),
    HasOpened = warren_replication_inheritance:has_opened(Directive),
    case IsPromoting andalso not IsAdopted
        andalso warren_replication_store:query(get_definitions, [Source]) of
        false -> none;
        {#{served := Served, objects := Objects}, Deleted} when Served =:= Epoch - 1, not HasOpened ->
            build_following(Objects, Deleted);
        {#{objects := Objects}, _} -> {adopt, Objects, []}
    end.

-spec build_following(objects(), Deleted :: [key()]) -> task().
build_following(Objects, Deleted) ->
    Kept = warren_replication_owner_revisions:list_kept(warren_replication_owner_revisions:read(), Objects),
    {follow, maps:merge(Objects, maps:from_keys(Kept, declared)), Deleted -- Kept}.

%% Returns when to try again.
-spec carry_out(binary(), task(), config()) -> integer() | infinity.
carry_out(_, none, _) -> infinity;
carry_out(Source, {Mode, Objects, Deleted}, Config) ->
    Uncopied = case Mode of
                   follow -> warren_replication_superseded:delete_streams(Objects, Config)
                                 ++ warren_replication_declared:follow(Objects, Config);
                   adopt -> []
               end,
    Began = now_ms(),
    #{} = Own = warren_replication_definitions:list_objects(Config),
    Wanted = select_objects(case Mode of
                                follow -> Objects;
                                adopt -> warren_replication_inheritance:omit_compared(Source, Objects)
                            end, Config),
    Changes = plan_changes(Mode, Wanted, Deleted, select_objects(Own, Config)),
    Took = now_ms() - Began,
    Failures = [{element(2, Change), Reason}
                || Change <- Changes, {error, Reason} <- [warren_replication_objects:change(Change)]],
    Failed = [Key || {Key, _} <- Failures],
    warren_replication_inheritance:record_comparison(Source, Objects, Failed),
    Gone = Deleted -- Failed,
    _ = Gone =:= [] orelse warren_replication_store:command({forget_deleted, Source, Gone}),
    report_failures(Source, Uncopied ++ [Failure || {Key, Reason} = Failure <- Failures,
                                                    not is_emptying(Key, Reason, Deleted)]),
    _ = Mode =:= follow andalso timer:sleep(min(?LONGEST_PAUSE, ?PAUSE * Took)),
    case Uncopied ++ Failures of [] -> infinity; _ -> now_ms() + ?RETRY_AFTER end.

%% What a closed region's queues hold goes to the primary, and they can be deleted then.
-spec is_emptying(key(), term(), [key()]) -> boolean().
is_emptying(Key, Reason, Deleted) -> Reason =:= holds_messages andalso lists:member(Key, Deleted).

-spec select_objects(objects(), config()) -> objects().
select_objects(Objects, Config) ->
    #{Key => warren_replication_definitions:normalize(Key, Value)
      || Key := Value <- Objects, warren_replication_definitions:is_followed(Key, Config)}.

-spec report_failures(binary(), [{key(), term()}]) -> ok.
report_failures(Source, []) -> warren_replication_status:clear_error({definitions, Source});
report_failures(Source, [{Key, Reason} | Others]) ->
    Text = [warren_replication_reasons:describe_object(Key), ": ",
            warren_replication_reasons:describe(Reason),
            case Others of [] -> ""; _ -> [" (and ", integer_to_binary(length(Others)), " more)"] end],
    warren_replication_status:record_error({definitions, Source}, {text, Text}).

%% Returns the changes in the order in which they can be made. Pure.
-spec plan_changes(follow | adopt, objects(), [key()], objects()) -> [change()].
plan_changes(Mode, Wanted, Deleted, Own) ->
    Changed = [Key || Key := Value <- Wanted, Value =/= declared,
                      case Own of
                          #{Key := Present} ->
                              Mode =:= follow andalso not lists:member(Present, [Value, declared]);
                          _ -> true
                      end],
    [{delete, Key} || Key <- lists:reverse(sort_keys(Deleted)), maps:get(Key, Own, declared) =/= declared]
        ++ [{if is_map_key(Key, Own) -> replace; true -> put end, Key, maps:get(Key, Wanted)}
            || Key <- sort_keys(Changed)].

-spec sort_keys([key()]) -> [key()].
sort_keys(Keys) -> [Key || Kind <- ?ORDER, [Of | _] = Key <- lists:sort(Keys), Of =:= Kind].
