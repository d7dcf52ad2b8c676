%% The messages of a batch, on the wire and in the store. Pure.
%%
%% In format 2 each message is a term of its own, so that one which a region can't decode spoils no other.
%% Format 1, which a store may still hold, is one term with all of them.
%%
%% In a stream's batch one message stands for a run (warren_replication_runs), and has the run's last index.
%% It may have notes: a second term behind its own.
-module(warren_replication_payload).

-export([encode/1, encode_noted/1, join/1, split/1, decode/1, decode_notes/1, decode_term/1,
         find_span/1]).

-export_type([message/0, encoded/0, annotated/0, run/0, notes/0]).

-type index() :: warren_replication_ranges:index().
%% time: when it entered its queue, in milliseconds since 1970 by its region's clock. content: RabbitMQ's
%% `mc`; of a stream a run, an annotated message, or [] as a placeholder.
-type message() :: {index(), Time :: integer(), Content :: tuple() | []}.
-type encoded() :: {index(), Time :: integer(), binary()}.
%% The origin of its last message, the number of its messages, and its entries.
-type run() :: {Cluster :: binary(), warren_replication_wire:id(), index(), pos_integer(), binary()}.
%% As warren 0.11.0 sends and stores it: the stream that it was published to and its index there, its filter
%% value if any, and its sections.
-type annotated() :: {warren_replication_wire:id(), index(), [binary()], binary()}.
%% filter: the Bloom filter of its chunk. The other keys are as in warren_replication_placement.
-type notes() :: #{filter => binary(), behind => true, tracking => warren_replication_chunks:tracking(),
                   own => boolean(), kept => warren_replication_retention:kept()}.

-define(FORMAT, 2).
-define(PROTOCOLS, [mc_amqp, mc_amqpl, mc_mqtt]).

-spec encode([message()]) -> binary().
encode(Messages) ->
    join([{Index, Time, erlang:term_to_iovec(Content)} || {Index, Time, Content} <- Messages]).

-spec encode_noted([{message(), notes()}]) -> binary().
encode_noted(Messages) ->
    join([{Index, Time, [erlang:term_to_iovec(Content), encode_notes(Notes)]}
          || {{Index, Time, Content}, Notes} <- Messages]).

-spec encode_notes(notes()) -> binary().
encode_notes(Notes) when map_size(Notes) =:= 0 -> <<>>;
encode_notes(Notes) -> term_to_binary(Notes).

-spec join([{index(), integer(), iodata()}]) -> binary().
join(Messages) ->
    iolist_to_binary([?FORMAT | [[<<Index:64, Time:64, (iolist_size(Data)):32>>, Data]
                                 || {Index, Time, Data} <- Messages]]).

%% Raises {invalid, _} for what is no payload.
-spec split(binary()) -> [encoded()].
split(<<?FORMAT, Messages/binary>>) -> split_messages(Messages);
split(Payload) ->
    case decode_term(Payload) of
        {ok, Messages} when length(Messages) >= 0 ->
            [{Index, Time, term_to_binary(Content)} || {Index, Time, Content} <- Messages, is_integer(Time)];
        _ -> error({invalid, payload})
    end.

-spec split_messages(binary()) -> [encoded()].
split_messages(<<>>) -> [];
split_messages(<<Index:64, Time:64/signed, Size:32, Data:Size/binary, Rest/binary>>) ->
    [{Index, Time, Data} | split_messages(Rest)];
split_messages(_) -> error({invalid, payload}).

%% Returns the first and the last index that a message stands for.
-spec find_span(encoded()) -> {integer(), index()}.
find_span({Index, _, <<131, 104, 5, _/binary>>} = Encoded) ->
    case decode([Encoded]) of
        {[{_, _, {_, _, _, Count, _}}], []} -> {Index - Count + 1, Index};
        _ -> {Index, Index}
    end;
find_span({Index, _, _}) -> {Index, Index}.

%% Returns the messages that this region can decode, and the indexes of the others.
-spec decode([encoded()]) -> {[message()], [index()]}.
decode(Encoded) ->
    lists:foldr(fun({Index, Time, Data}, {Messages, Failed}) ->
                        maybe
                            {ok, Content} ?= decode_term(Data),
                            true ?= is_content(Content),
                            {[{Index, Time, Content} | Messages], Failed}
                        else
                            _ -> {Messages, [Index | Failed]}
                        end
                end, {[], []}, Encoded).

%% Returns the valid notes of a message that this region can decode.
-spec decode_notes(encoded()) -> notes().
decode_notes({_, _, Data}) ->
    {_, Used} = binary_to_term(Data, [safe, used]),
    case decode_term(binary_part(Data, Used, byte_size(Data) - Used)) of
        {ok, #{} = Notes} -> maps:filter(fun is_note/2, Notes);
        _ -> #{}
    end.

%% A stream's writer takes these as they are.
-spec is_note(term(), term()) -> boolean().
is_note(filter, Filter) -> is_binary(Filter) andalso byte_size(Filter) >= 16 andalso byte_size(Filter) < 256;
is_note(behind, Value) -> Value =:= true;
is_note(own, Value) -> is_boolean(Value);
is_note(kept, {First, Limit}) -> is_integer(First) andalso First >= 0 andalso is_integer(Limit);
is_note(tracking, #{} = Tracking) -> lists:all(fun is_tracked/1, maps:to_list(Tracking));
is_note(_, _) -> false.

-spec is_tracked({term(), term()}) -> boolean().
is_tracked({{Type, <<Name/binary>>}, Value}) when Type =:= offset; Type =:= sequence ->
    byte_size(Name) < 256 andalso is_integer(Value) andalso Value >= 0 andalso Value < 1 bsl 64;
is_tracked(_) -> false.

%% Decodes a term of another region, which may create no atom and hold no function. A compressed one (tag 80)
%% could unpack to any size.
-spec decode_term(binary()) -> {ok, term()} | error.
decode_term(<<131, Tag, _/binary>> = Binary) when Tag =/= 80 ->
    try
        Term = binary_to_term(Binary, [safe]),
        true = is_data(Term),
        {ok, Term}
    catch
        error:_ -> error
    end;
decode_term(_) -> error.

-spec is_data(term()) -> boolean().
is_data([Head | Tail]) -> is_data(Head) andalso is_data(Tail);
is_data(Term) when is_tuple(Term) -> is_data(tuple_to_list(Term));
is_data(Term) when is_map(Term) -> is_data(maps:keys(Term)) andalso is_data(maps:values(Term));
is_data(Term) -> not (is_function(Term) orelse is_pid(Term) orelse is_port(Term)).

%% A queue computes with these annotations in its state machine, where an error would end all its members.
-spec is_content(term()) -> boolean().
is_content({mc, Protocol, _, #{} = Annotations}) ->
    lists:member(Protocol, ?PROTOCOLS) andalso
        lists:all(fun(Value) -> is_integer(Value) orelse Value =:= undefined end,
                  maps:values(maps:with(warren_replication_series:list_annotations(), Annotations)));
is_content({Cluster, Id, At, Count, <<Data/binary>>}) when Count > 0, Count < 1 bsl 32, At >= Count ->
    warren_replication_chunks:is_origin({Cluster, Id, At})
        andalso case warren_replication_chunks:count_entries(Data) of
                    {Entries, Count} -> Entries < 1 bsl 16;
                    _ -> false
                end;
is_content({Id, At, Filter, Sections}) when byte_size(Id) < 256, is_integer(At), length(Filter) < 2 ->
    At > 0 andalso At < 1 bsl 59 andalso lists:all(fun is_binary/1, [Id, Sections | Filter]);
is_content(Content) -> Content =:= [].
