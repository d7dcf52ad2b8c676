%% Appends another region's messages to this region's stream, with what its clients have stored.
-module(warren_replication_mirror).

-export([choose_mode/1, endangers_own_messages/2, append/3]).
%% Called on the node of a stream's writer.
-export([append_here/3]).

-type mode() :: warren_replication_placement:mode().
-type entry() :: warren_replication_placement:entry().
-type notes() :: warren_replication_payload:notes().
-type noted() :: {warren_replication_payload:message(), notes()}.
%% A stream's writer and its name.
-type stream() :: {pid(), binary()}.

%% Milliseconds.
-define(CONFIRM_TIMEOUT, 60_000).
%% Bytes that a run's chunk and the gap before it take at most, beside the entries and the Bloom filter.
-define(OVERHEAD, 512).

%% A standby takes its offsets from the primary alone, which relays the other regions' messages. It takes a
%% message from another region only if that message has waited long, and its region still sends more.
-spec choose_mode(warren_replication_machine:key()) -> mode().
choose_mode({Source, Id}) ->
    IsView = not warren_replication_streams:is_producer(Id),
    case warren_replication_status:read_directive() of
        _ when IsView -> append;
        #{follow := Source} -> follow;
        #{follow := none} ->
            case {warren_replication_status:is_taking_over(Source), warren_replication_role:read_primary()} of
                {true, _} -> take_over;
                {false, none} -> append;
                {false, _} -> choose_for_primary(warren_replication_status:can_restore(Source))
            end;
        _ ->
            case lists:member(Id, warren_replication_status:list_blocked(Source))
                andalso not warren_replication_claims:is_lost(Source) of
                true -> relay;
                false -> wait
            end
    end.

%% A region that is about to open has to get the old primary's offsets before a late message takes one.
-spec choose_for_primary(CanRestore :: boolean()) -> late | wait.
choose_for_primary(CanRestore) ->
    case CanRestore andalso maps:get(open, warren_replication_status:read_directive(), false) of
        true -> late;
        false -> wait
    end.

%% Says whether copies could push messages out of a standby's stream that the primary has not stored yet.
-spec endangers_own_messages(Record :: tuple(), pid()) -> boolean().
endangers_own_messages(Record, Writer) ->
    #{follow := Primary, epoch := Epoch} = warren_replication_status:read_directive(),
    Primary =/= none andalso warren_replication_status:read_field({sender, Primary}, handed_over) =/= Epoch
        andalso rabbit_queue_type_util:args_policy_lookup(<<"max-length-bytes">>, fun min/2, Record)
                    =/= undefined
        andalso ends_with_own_chunk(Writer).

-spec ends_with_own_chunk(pid()) -> boolean().
ends_with_own_chunk(Writer) ->
    Last = warren_replication_osiris:find_last_chunk(Writer),
    Last >= 0
        andalso not warren_replication_placement:is_copy(Last, warren_replication_writer:read_head(Writer)).

%% Returns how many of the messages the stream has committed.
-spec append(stream(), mode(), [noted(), ...]) -> non_neg_integer().
append({Writer, _} = Stream, Mode, Messages) ->
    try erpc:call(node(Writer), ?MODULE, append_here, [Stream, Mode, Messages])
    catch
        error:{exception, Reason, _} -> exit(Reason);
        error:{erpc, _} -> exit(no_leader)
    end.

-spec append_here(stream(), mode(), [noted(), ...]) -> non_neg_integer().
append_here({Writer, _} = Stream, Mode, Messages) ->
    Entries = lists:map(fun to_entry/1, Messages),
    Notes = [Noted || Mode =:= follow orelse Mode =:= take_over, {_, #{tracking := _} = Noted} <- Messages],
    Sent = lists:foldl(fun(#{tracking := More}, All) -> maps:merge(All, More) end, #{}, Notes),
    Update = #{tracking => import_offsets(Sent, Stream, Entries),
               own => lists:any(fun(Noted) -> maps:get(own, Noted, false) end, Notes)},
    make_room(Writer, Mode, Entries, lists:last(Messages)),
    Plan = fun(Head) -> warren_replication_placement:plan_append(Mode, {Entries, Update}, Head) end,
    {Count, Chunk} =
        warren_replication_writer:extend(Writer, case Mode of late -> own; _ -> copies end, Plan),
    warren_replication_writer:await_commit({Writer, Chunk}, ?CONFIRM_TIMEOUT),
    Count.

-spec make_room(pid(), mode(), [entry()], noted()) -> ok.
make_room(Writer, Mode, Entries, {{Until, _, _}, #{kept := Kept}})
  when Mode =:= follow; Mode =:= take_over; Mode =:= relay ->
    Copied = iolist_size([[Data, Filter] || #{data := Data, filter := Filter} <- Entries]),
    warren_replication_retention:make_room(Writer, Kept, Copied + ?OVERHEAD * length(Entries), Until);
make_room(_, _, _, _) -> ok.

%% A message that 0.9.0 or earlier has stored has no Bloom filter, and only the filter value of AMQP.
-spec to_entry(noted()) -> entry().
to_entry({{Index, _, {Cluster, Producer, At, Count, Data}}, Notes}) ->
    #{offset => Index - 1, behind => maps:get(behind, Notes, false), origin => {Cluster, Producer, At},
      count => Count, data => Data, filter => maps:get(filter, Notes, <<>>)};
to_entry({{Index, Time, {Producer, At, Values, Message}}, Notes}) ->
    Filter = case Notes of
                 #{filter := Sent} -> Sent;
                 _ -> warren_replication_osiris:build_filter(Values)
             end,
    Entry = <<0:1, (byte_size(Message)):31, Message/binary>>,
    to_entry({{Index, Time, {none, Producer, At, 1, Entry}}, Notes#{filter => Filter}});
to_entry({{Index, _, _}, Notes}) -> #{offset => Index - 1, behind => maps:get(behind, Notes, false)}.

%% A reader's next message may be in the stream, among these entries, or still to come.
-spec import_offsets(warren_replication_chunks:tracking(), stream(), [entry(), ...]) ->
          warren_replication_chunks:tracking().
import_offsets(Sent, _, _) when map_size(Sent) =:= 0 -> Sent;
import_offsets(Sent, {Writer, _} = Stream, Entries) ->
    Head = warren_replication_writer:read_head(Writer),
    #{offset := Last} = lists:last(Entries),
    Moved = [Run || #{offset := Offset, origin := {_, _, Index}} = Run <- Entries, Index - 1 > Offset],
    Import = fun({offset, Reader}, Stored) ->
                     lists:min([Last, warren_replication_offsets:import_offset({Reader, Stored}, Stream, Head)
                                | [max(0, Offset - 1)
                                   || Offset <- warren_replication_offsets:list_unread(Stored, Moved)]]);
                (_, Sequence) -> Sequence
             end,
    maps:map(Import, Sent).
