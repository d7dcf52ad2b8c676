%% Decides at which offsets another region's messages go into a stream, and plans the chunks. Pure.
%%
%% A reader remembers an offset, and skips what lies below. So a standby gives each message the offset that it
%% has in the primary, and leaves a gap where the primary has no message. A region that is promoted without
%% the old primary's last messages jumps: it leaves a gap that is wider than those can be.
%%
%% For example, east has the offsets 0 to 1699 when it is lost, and west has 0 to 1499:
%%
%%   west jumps       Its next messages get 20000000000 to 20000000099. A reader that is at 1699 gets them.
%%   east returns     Its messages 1500 to 1699 are late. West appends them, at 20000000100 to 20000000299.
%%   east follows     It copies all 300, since a late message counts as published where it was appended.
%%
%% So east has its last 200 messages twice, and a reader that has passed them in west gets them after a
%% failback too.
%%
%% The plugin's own state of a stream is among the stream's tracking data, and so is written with the chunks.
-module(warren_replication_placement).

-export([plan_append/3, plan_jump/3, plan_repeat/1, smallest_jump/0]).
-export([read_mismatch/1, is_copy/2, classify_chunk/1, select_clients/1, select_origins/1]).

-export_type([mode/0, entry/0, update/0, unseen/0]).

-type offset() :: non_neg_integer().
-type head() :: warren_replication_writer:head().
-type draft() :: warren_replication_chunks:draft().
-type tracking() :: warren_replication_chunks:tracking().
%% follow: the source is the primary. take_over: it was, and this region is about to open. late: this region
%% is the primary. append: offsets mean nothing between the two regions. wait: the source is no primary, so
%% only those entries are done that the stream already has. relay: such a source's messages have waited long;
%% they keep their offsets, and nothing else of that source takes one.
-type mode() :: follow | take_over | late | append | wait | relay.
%% A run (warren_replication_runs) at its offset in the source, or only the last offset of a gap. behind: the
%% source has jumped since. The origin has no cluster if the message's annotation names it.
-type entry() :: #{offset := offset(), behind := boolean(), count => pos_integer(), data => binary(),
                   origin => {none | binary(), binary(), pos_integer()}, filter => binary()}.
%% The source's tracking data as of the last entry. own: whether clients have written it there.
-type update() :: #{tracking := tracking(), own := boolean()}.
%% missed: how many earlier epochs a region has not heard of. rival: whether another one may have its epoch.
-type unseen() :: #{missed => non_neg_integer(), rival => boolean()}.

%% Whether the plugin has copied a chunk (1), or has written it as this region's own (0).
-define(COPY, {sequence, <<"warren.copy">>}).
%% The offset after this region's last jump.
-define(FLOOR, {sequence, <<"warren.floor">>}).
%% The last offset that is not the same message here and at its origin. The stream drops it with that offset.
-define(MISMATCH, {offset, <<"warren.mismatch">>}).
%% Offsets that a jump leaves out at least: a day at 100,000 messages a second.
-define(JUMP, 10_000_000_000).
%% The most offsets that are left out at once, in 65,536 chunks. RabbitMQ 4.3 begins each stream at 0.
-define(FARTHEST, (1 bsl 47)).
%% The most messages and bytes of a chunk that joins several runs.
-define(MESSAGES, 4096).
-define(BYTES, 262_144).

%% drafts: the last one first. A draft of messages has their number and bytes.
-record(plan, {next :: offset(), tracking :: tracking(), floor :: offset(), drafts = [] :: [map()]}).

%% Returns the chunks, and how many of the entries are done with them.
-spec plan_append(mode(), {[entry(), ...], update()}, head()) -> {[draft()], non_neg_integer()}.
plan_append(wait, {Entries, _}, Head) ->
    Plan = begin_plan(Head),
    {[], length(lists:takewhile(fun(Entry) -> not is_new(Entry, Plan) end, Entries))};
plan_append(Mode, {Entries, Update}, Head) ->
    Placed = lists:foldl(fun(Entry, Plan) -> add_entry(choose_place(Mode, Entry, Plan), Entry, Plan) end,
                         begin_plan(Head), Entries),
    Updated = case choose_place(Mode, lists:last(Entries), Placed) of
                  same -> add_update(Update, Placed);
                  _ -> Placed
              end,
    {end_plan(Updated, Head), length(Entries)}.

-spec smallest_jump() -> pos_integer().
smallest_jump() -> ?JUMP.

%% Each epoch has offsets of its own, so that a region that has missed a promotion jumps beyond that one too.
%% A stream that has outgrown its epoch's offsets leaves out a jump for each epoch that the region has missed.
%% To lie beyond a rival at the same epoch, a stream also leaves out a tenth of what remains of that epoch's
%% offsets. A fixed number would add up over the epochs, and lead into those of the next one.
-spec plan_jump(Epoch :: non_neg_integer(), unseen(), head()) -> [draft()].
plan_jump(Epoch, Unseen, #{next := Next} = Head) ->
    case read_floor(Head) of
        Next when Next >= Epoch * ?JUMP -> [];
        _ ->
            Base = max(Next + (1 + maps:get(missed, Unseen, 0)) * ?JUMP, Epoch * ?JUMP),
            Floor = case Unseen of #{rival := true} -> Base + (?JUMP - Base rem ?JUMP) div 10; _ -> Base end,
            end_plan(track(#{?FLOOR => Floor}, add_gap(Floor, 0, begin_plan(Head))), Head)
    end.

%% Writes what clients have stored once more, for a standby that has copied the log without it.
-spec plan_repeat(head()) -> [draft()].
plan_repeat(#{next := Next, tracking := Tracking} = Head) ->
    case select_clients(Tracking) of
        None when map_size(None) =:= 0 -> [];
        Stored -> end_plan(track(Stored, add_gap(Next + 1, 0, begin_plan(Head))), Head)
    end.

-spec begin_plan(head()) -> #plan{}.
begin_plan(#{next := Next, tracking := Tracking} = Head) ->
    #plan{next = Next, tracking = Tracking, floor = read_floor(Head)}.

%% The first chunk records the mismatch of an earlier release's copies, which its mark would hide.
-spec end_plan(#plan{}, head()) -> [draft()].
end_plan(#plan{drafts = []}, _) -> [];
end_plan(#plan{drafts = Drafts}, #{tracking := Stored} = Head) ->
    [#{tracking := Tracking} = First | Rest] = lists:reverse(lists:map(fun end_draft/1, Drafts)),
    Mismatch = read_mismatch(Head),
    case maps:get(?MISMATCH, Stored, -1) of
        Mismatch -> [First | Rest];
        _ -> [First#{tracking := maps:merge(#{?MISMATCH => Mismatch}, Tracking)} | Rest]
    end.

-spec end_draft(map()) -> draft().
end_draft(#{data := Data} = Draft) -> maps:without([count, bytes], Draft#{data := iolist_to_binary(Data)});
end_draft(Gap) -> Gap.

%% A standby that has jumped itself has readers that went past the primary's messages from before.
-spec choose_place(mode(), entry(), #plan{}) -> same | late | append | relay.
choose_place(take_over, #{offset := Offset}, #plan{floor = Floor}) when Offset < Floor -> late;
choose_place(follow, #{offset := Offset, behind := true}, #plan{floor = Floor}) when Offset < Floor -> late;
choose_place(Mode, _, _) when Mode =:= follow; Mode =:= take_over -> same;
choose_place(Mode, _, _) -> Mode.

-spec is_new(entry(), #plan{}) -> boolean().
is_new(#{origin := {_, Producer, Index}}, #plan{tracking = Tracking}) ->
    Index > maps:get({sequence, Producer}, Tracking, 0);
is_new(_, _) -> false.

-spec add_entry(same | late | append | relay, entry(), #plan{}) -> #plan{}.
add_entry(Place, #{offset := Offset} = Entry, Plan) ->
    case {drop_known(Entry, Plan), Place} of
        {[#{count := Count} = New], _} when Place =:= same; Place =:= relay ->
            note_mismatch(New, add_run(New, 1, add_gap(Offset + 1 - Count, 1, Plan)));
        {[New], append} -> note_mismatch(New, add_run(New, 1, Plan));
        {[New], late} -> add_run(New, 0, Plan);
        {[], same} -> add_gap(Offset + 1, 1, Plan);
        {[], _} -> Plan
    end.

%% Another standby's chunks end elsewhere than the primary's, so the stream may have a part of a run.
-spec drop_known(entry(), #plan{}) -> [entry()].
drop_known(#{offset := Offset, origin := {_, Producer, Index}} = Run, #plan{tracking = Tracking}) ->
    New = Index - maps:get({sequence, Producer}, Tracking, 0),
    warren_replication_runs:slice({Offset + 1 - New, Offset + 1}, Run);
drop_known(_, _) -> [].

-spec note_mismatch(entry(), #plan{}) -> #plan{}.
note_mismatch(#{origin := {_, _, Next}}, #plan{next = Next} = Plan) -> Plan;
note_mismatch(#{origin := {_, _, Index}}, #plan{next = Next, tracking = Tracking} = Plan) ->
    track(#{?MISMATCH => lists:max([Next - 1, Index - 1, maps:get(?MISMATCH, Tracking, 0)])}, Plan).

-spec add_gap(Until :: offset(), Copy :: 0 | 1, #plan{}) -> #plan{}.
add_gap(Until, _, #plan{next = Next} = Plan) when Next >= Until -> Plan;
add_gap(Until, _, #plan{next = Next}) when Until - Next > ?FARTHEST ->
    exit({text, "its initial offset needs RabbitMQ 4.4 in this region. Upgrade it, and delete this copy"});
add_gap(Until, Copy, #plan{next = Next, drafts = Drafts} = Plan) ->
    Width = min(Until - Next, warren_replication_chunks:widest_gap()),
    Gap = #{gap => Width, tracking => #{?COPY => Copy}},
    add_gap(Until, Copy, Plan#plan{next = Next + Width, drafts = [Gap | Drafts]}).

%% A run joins the last chunk if it goes on where that ended at their origin.
-spec add_run(entry(), Copy :: 0 | 1, #plan{}) -> #plan{}.
add_run(#{origin := {Cluster, Producer, Index}, count := Count, data := Data, filter := Filter}, Copy,
        #plan{next = Next, drafts = Drafts} = Plan) ->
    {Before, Origin} = case Cluster of
                           none -> {none, none};
                           _ -> {{Cluster, Producer, Index - Count}, {Cluster, Producer, Index}}
                       end,
    {#{data := Joined, count := Messages, bytes := Bytes} = Draft, Earlier} =
        case Drafts of
            [#{origin := Before, filter := Filter, tracking := #{?COPY := Copy}, count := Few,
               bytes := Small} = Last | Rest]
              when Few + Count =< ?MESSAGES, Small + byte_size(Data) =< ?BYTES ->
                {Last, Rest};
            _ -> {#{data => [], count => 0, bytes => 0, filter => Filter, tracking => #{?COPY => Copy}},
                  Drafts}
        end,
    Longer = Draft#{data := [Joined, Data], count := Messages + Count, bytes := Bytes + byte_size(Data),
                    origin => Origin},
    track(#{{sequence, Producer} => Index}, Plan#plan{next = Next + Count, drafts = [Longer | Earlier]}).

%% Tracking data needs a chunk. Without one, what the source has only copied is an echo of this region's own.
-spec add_update(update(), #plan{}) -> #plan{}.
add_update(#{tracking := Sent, own := IsOwn}, #plan{next = Next, tracking = Tracking} = Plan) ->
    Origins = #{Key => Index || Key := Index <- select_origins(Sent), Index > maps:get(Key, Tracking, 0)},
    Changes = #{Key => Value || Key := Value <- maps:merge(select_clients(Sent), Origins),
                                maps:find(Key, Tracking) =/= {ok, Value}},
    case Plan#plan.drafts of
        [_ | _] -> track(Changes, Plan);
        [] when IsOwn, map_size(Changes) > 0 -> track(Changes, add_gap(Next + 1, 1, Plan));
        [] -> Plan
    end.

-spec track(tracking(), #plan{}) -> #plan{}.
track(Changes, #plan{tracking = All, drafts = [#{tracking := Own} = Last | Earlier]} = Plan) ->
    Plan#plan{tracking = maps:merge(All, Changes),
              drafts = [Last#{tracking := maps:merge(Own, Changes)} | Earlier]}.

%%% What a stream's tracking data says

%% Returns 0 for a stream that has never jumped in this region.
-spec read_floor(head()) -> offset().
read_floor(#{tracking := Tracking}) -> maps:get(?FLOOR, Tracking, 0).

%% Returns the offset after which each message has the offset that it has at its origin; -1 if all have.
%% Releases up to 0.9.0 appended copies at any offset, and left no mark.
-spec read_mismatch(head()) -> integer().
read_mismatch(#{next := Next, tracking := Tracking, written := Written} = Head) ->
    Marked = find_last_placed(Head),
    Unmarked = [max(Next, Index) - 1
                || {_, Producer} := Index <- select_origins(Tracking), maps:get(Producer, Written) > Marked],
    lists:max([maps:get(?MISMATCH, Tracking, -1) | Unmarked]).

%% Says whether the plugin has copied the log's last chunk.
-spec is_copy(Last :: offset(), head()) -> boolean().
is_copy(Last, #{tracking := Tracking} = Head) ->
    {maps:get(?COPY, Tracking, 0), find_last_placed(Head)} =:= {1, Last}.

%% Returns the first offset of the last chunk that the plugin has written; -1 if the stream knows of none.
-spec find_last_placed(head()) -> integer().
find_last_placed(#{written := Written}) -> maps:get(element(2, ?COPY), Written, -1).

%% own: clients or the writer have written it, or an earlier release. late: the plugin has, as this region's.
-spec classify_chunk(warren_replication_chunks:chunk()) -> own | late | copy.
classify_chunk(#{type := snapshot}) -> own;
classify_chunk(#{tracking := #{?COPY := 1}}) -> copy;
classify_chunk(#{type := messages, tracking := #{?COPY := 0}}) -> late;
classify_chunk(_) -> own.

%% Returns the offsets that readers have stored, and the sequences of named producers.
-spec select_clients(tracking()) -> tracking().
select_clients(Tracking) -> maps:filter(fun(Key, _) -> is_of_client(Key) end, Tracking).

%% An AMQP channel is a producer too, whose name begins with its process, and ends with it.
-spec is_of_client({atom(), binary()}) -> boolean().
is_of_client(Key) when Key =:= ?COPY; Key =:= ?FLOOR; Key =:= ?MISMATCH -> false;
is_of_client({sequence, <<"<0.", Rest/binary>>}) -> binary:match(Rest, <<">_-">>) =:= nomatch;
is_of_client({sequence, Name}) -> not warren_replication_streams:is_producer(Name);
is_of_client({Type, _}) -> Type =:= offset.

%% Returns, for each stream of another region, the last index that this stream has of it.
-spec select_origins(tracking()) -> tracking().
select_origins(Tracking) ->
    #{Key => Index || {sequence, Name} = Key := Index <- Tracking,
                      warren_replication_streams:is_producer(Name)}.
