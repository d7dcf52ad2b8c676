%% What regions send each other, version 2: Erlang terms, which are checked as input. Pure.
%%
%% A request and a reset have the tag 1, and a request has some fields in a term of their own: brokers of
%% warren 0.11.0 read them so. The decoders raise {invalid, Field}, and nothing else.
-module(warren_replication_wire).

-export([encode_request/1, decode_request/1, encode_reset/0, encode_part/1, decode_part/1, has_news/1,
         largest_part/0]).

-export_type([request/0, part/0, batch/0, definitions/0, id/0, last_indexes/0]).

-type ranges() :: warren_replication_ranges:ranges().
-type stamp() :: warren_replication_cursor:stamp().
-type checkpoint() :: warren_replication_checkpoint:checkpoint().
%% Identifies a queue from its declaration until it is deleted or goes back in time.
-type id() :: binary().
-type last_indexes() :: #{id() => warren_replication_ranges:index()}.
%% Messages of one queue, in its order, with all that is needed to declare it.
-type batch() :: #{id := id(), vhost := binary(), name := binary(), arguments := list(), indexes := ranges(),
                   payload := binary(), stamp => stamp()}.
%% budget: bytes of messages that a part may have. credit: bytes that all parts of the session may have; the
%% last one may go beyond it. clock: the receiver's. The first request says what is stored: cursors, stamps
%% and checkpoint; its cluster identifies the receiver's data. stored: the last part that a majority of its
%% brokers has on disk. <<"retained">>: the digests of its retained messages (warren_replication_retained).
%% format: 2 if it takes a stream's entries as runs (warren_replication_runs).
-type request() :: #{session := binary(), number := pos_integer(), budget := non_neg_integer(),
                     credit := non_neg_integer(), clock := integer(), cursors => last_indexes(),
                     cluster => binary(), stamps => #{id() => stamp()}, checkpoint => none | checkpoint(),
                     stored => non_neg_integer(), format => non_neg_integer(), binary() => map()}.
%% extent: whether these are the changes, or all objects; rewound: all, and what is missing was not deleted.
%% An object that this region can't decode has the value `undecodable`.
-type definitions() :: #{serving := none | integer(), objects := map(), extent => changes | whole | rewound,
                         deleted => [warren_replication_definitions:key()]}.
%% cluster: identifies the sender's data; now: its clock; epoch: the highest that it knows.
%% complete_until: the receiver now has all that was confirmed until then, but for the queues in `unreadable`;
%% acknowledged_until: also the removals and the definitions. Both are milliseconds after the request with
%% that `clock`. complete: whether no message waits; waiting: how many do.
%% marks: messages that have become dead letters. orphaned: queues that have gone back in time, each with the
%% index up to which a stream is still the same.
%% ended: streams that were deleted during the session. taken, drained: the claims
%% (warren_replication_claims). awaited: a request has to follow as soon as it is stored.
-type part() :: #{number := pos_integer(), clock := integer(), cluster := binary(),
                  now := integer(), epoch := integer(), complete := boolean(), complete_until := integer(),
                  acknowledged_until := integer(), waiting := non_neg_integer(), unreadable := [binary()],
                  batches := [batch()], removed := #{id() => all | ranges()},
                  marks := #{id() => #{atom() => ranges()}}, orphaned := last_indexes(),
                  taken => last_indexes(), drained => [binary()], definitions => definitions(),
                  checkpoint => checkpoint(), ended := [id()], awaited => boolean(),
                  retained => [binary()]}.

-define(SECOND, <<"v2">>).
-define(REQUEST, [session, number, budget]).
-define(PART, [number, clock, complete_until, acknowledged_until, marks, orphaned, ended, cluster, now,
               epoch, complete, waiting, unreadable, batches, removed]).
-define(OPTIONAL, [taken, drained, definitions, checkpoint, retained]).

%% Returns the most bytes that a part may have: RabbitMQ's largest message, and room for the rest.
-spec largest_part() -> pos_integer().
largest_part() -> 640 * 1024 * 1024.

-spec encode_request(request()) -> binary().
encode_request(Request) ->
    First = [cursors, cluster | ?REQUEST],
    Second = term_to_binary(maps:without(First, Request)),
    term_to_binary({1, (maps:with(First, Request))#{?SECOND => Second}}).

-spec decode_request(binary()) -> request().
decode_request(Binary) ->
    case decode(Binary) of
        {1, #{?SECOND := Second} = Request} ->
            maps:merge(select_fields(?REQUEST, [cursors, cluster], Request),
                       select_fields([credit, clock], [stamps, checkpoint, stored, format, <<"retained">>],
                                     decode(Second)));
        _ -> error({invalid, version})
    end.

%% A reset tells a receiver to open another session.
-spec encode_reset() -> binary().
encode_reset() -> term_to_binary({1, reset}).

%% A receiver of warren 0.11.0 requires `opaque`.
-spec encode_part(map()) -> binary().
encode_part(Part) ->
    Fields = maps:with(?OPTIONAL ++ [awaited | ?PART], Part),
    term_to_binary({2, map_objects(fun term_to_binary/1, Fields#{opaque => []})}).

%% A sender of warren 0.11.0 answers in version 1 until its new store is upgraded. That counts as a reset.
-spec decode_part(binary()) -> reset | part().
decode_part(Binary) ->
    case decode(Binary) of
        {1, _} -> reset;
        {2, Part} -> map_objects(fun decode_object/1, select_fields(?PART, [awaited | ?OPTIONAL], Part));
        _ -> error({invalid, version})
    end.

-spec map_objects(fun((term()) -> term()), map()) -> map().
map_objects(Function, #{definitions := #{objects := Objects} = Definitions} = Part) ->
    Part#{definitions := Definitions#{objects := #{Key => Function(Value) || Key := Value <- Objects}}};
map_objects(_, Part) -> Part.

-spec decode_object(term()) -> term().
decode_object(Binary) -> try decode(Binary) catch error:{invalid, _} -> undecodable end.

%% Says whether a part changes more in the store than its times.
-spec has_news(map()) -> boolean().
has_news(Part) ->
    maps:with([batches, removed, marks, orphaned, ended | ?OPTIONAL], Part)
        =/= #{batches => [], removed => #{}, marks => #{}, orphaned => #{}, ended => []}.

-spec decode(term()) -> term().
decode(Binary) ->
    case is_binary(Binary) andalso warren_replication_payload:decode_term(Binary) of
        {ok, Term} -> Term;
        _ -> error({invalid, term})
    end.

-spec select_fields(Required :: [atom()], Optional :: [atom() | binary()], term()) -> map().
select_fields(Required, Optional, #{} = Term) ->
    Fields = maps:with(Required ++ Optional, Term),
    case (Required -- maps:keys(Fields))
        ++ [Key || Key := Value <- Fields, not try is_valid(Key, Value) catch error:_ -> false end] of
        [] -> Fields;
        [Key | _] -> error({invalid, Key})
    end;
select_fields(_, _, _) -> error({invalid, term}).

%% It may raise in place of returning false.
-spec is_valid(atom() | binary(), term()) -> boolean().
is_valid(Key, Value) when Key =:= session; Key =:= cluster -> is_binary(Value);
is_valid(Key, Value) when Key =:= unreadable; Key =:= drained; Key =:= ended ->
    lists:all(fun is_binary/1, Value);
is_valid(Key, Value) when Key =:= cursors; Key =:= taken; Key =:= orphaned -> is_by_id(fun is_index/1, Value);
is_valid(Key, Value) when Key =:= complete_until; Key =:= acknowledged_until ->
    is_integer(Value) andalso is_index(abs(Value));
is_valid(Key, Value) when Key =:= complete; Key =:= awaited -> is_boolean(Value);
is_valid(retained, Value) -> lists:all(fun is_binary/1, Value);
is_valid(<<"retained">>, Value) -> is_map(Value);
is_valid(batches, Value) -> lists:all(fun is_batch/1, Value);
is_valid(stamps, Value) -> is_by_id(fun is_stamp/1, Value);
is_valid(removed, Value) ->
    is_by_id(fun(Gone) -> Gone =:= all orelse warren_replication_ranges:is_valid(Gone) end, Value);
is_valid(marks, Value) -> is_by_id(fun(Marks) -> lists:all(fun is_mark/1, maps:to_list(Marks)) end, Value);
is_valid(checkpoint, {Series, Number}) -> is_binary(Series) andalso is_index(Number);
is_valid(checkpoint, Value) -> Value =:= none;
is_valid(definitions, Value) ->
    #{serving := Epoch, objects := Objects} = Value,
    (Epoch =:= none orelse is_index(Epoch))
        andalso lists:member(maps:get(extent, Value, whole), [changes, whole, rewound])
        andalso lists:all(fun is_key/1, maps:keys(Objects) ++ maps:get(deleted, Value, []));
is_valid(_, Value) -> is_index(Value).

-spec is_by_id(fun((term()) -> boolean()), map()) -> boolean().
is_by_id(IsValid, Map) ->
    lists:all(fun({Id, Value}) -> is_binary(Id) andalso IsValid(Value) end, maps:to_list(Map)).

-spec is_index(term()) -> boolean().
is_index(Value) -> is_integer(Value) andalso Value >= 0 andalso Value < 1 bsl 63.

-spec is_stamp(term()) -> boolean().
is_stamp({Index, Time}) -> is_index(Index) andalso is_index(Time);
is_stamp(Stamp) -> Stamp =:= none.

-spec is_mark({term(), term()}) -> boolean().
is_mark({Reason, Indexes}) ->
    lists:member(Reason, [expired, rejected, maxlen, delivery_limit])
        andalso warren_replication_ranges:is_valid(Indexes).

-spec is_key(term()) -> boolean().
is_key([Kind, Name | Rest]) -> is_binary(Kind) andalso is_binary(Name) andalso length(Rest) >= 0.

-spec is_batch(term()) -> boolean().
is_batch(#{id := Id, vhost := Vhost, name := Name, arguments := Arguments, indexes := [_ | _] = Indexes,
           payload := Payload} = Batch)
  when is_binary(Id), is_binary(Vhost), is_binary(Name), length(Arguments) >= 0, is_binary(Payload) ->
    Spans = lists:map(fun warren_replication_payload:find_span/1, warren_replication_payload:split(Payload)),
    is_stamp(maps:get(stamp, Batch, none)) andalso warren_replication_ranges:is_valid(Indexes)
        andalso warren_replication_ranges:count(Indexes) =:= warren_replication_ranges:count(Spans)
        andalso lists:sort(Spans) =:= Spans andalso warren_replication_ranges:union(Spans, []) =:= Indexes.
