%% Makes the parts of one receiver's session: its feed's messages, with what else has changed in the region.
-module(warren_replication_session).

-export([open/3, begin_pass/1, continue_pass/3, take_part/1, get_feed/1, put_feed/2, close/1]).

-export_type([session/0, job/0, result/0]).

-import(warren_replication_clock, [now_ms/0]).

-type time() :: warren_replication_progress:time().
-type job() :: fun(() -> result()).
-type result() :: warren_replication_feed:result()
                | {retained, warren_replication_retained:page(), warren_replication_feed:result()}.

%% definitions: as the receiver has them. due: the claims that it is yet to get, each with when it was read;
%% claims: the version of the last ones.
%% checked: when the checkpoint last advanced. rewound: whether the receiver is yet to get a checkpoint of the
%% new series. page: the retained messages that the running pass has read.
-record(session, {peer :: binary(), feed :: warren_replication_feed:feed(),
                  definitions = none :: none | warren_replication_definitions:export(),
                  claims = unread :: term(), due = [] :: [{time(), map()}],
                  checkpoint :: none | warren_replication_checkpoint:checkpoint(), checked :: time(),
                  rewound :: boolean(), retained :: warren_replication_retained:reader(),
                  page = none :: none | warren_replication_retained:page()}).
-opaque session() :: #session{}.

%% Milliseconds between two checkpoints while only messages are sent. Their stamps cover the time in between.
-define(CHECKPOINTS, 1000).

-spec open(binary(), warren_replication_wire:request(), warren_replication_config:config()) -> session().
open(Peer, Request, Config) ->
    {Rewound, Checkpoint} = warren_replication_checkpoint:resume(Peer, maps:get(checkpoint, Request, none)),
    _ = Rewound andalso
        logger:warning("warren_replication: this region's data is older than what ~ts has of it", [Peer]),
    #session{peer = Peer, feed = warren_replication_feed:new(Peer, Request, Rewound, Config),
             checkpoint = Checkpoint, checked = warren_replication_progress:long_ago(), rewound = Rewound,
             retained = warren_replication_retained:new(Peer, Request, Config)}.

-spec close(session()) -> ok.
close(#session{feed = Feed}) -> warren_replication_feed:stop(Feed).

-spec begin_pass(session()) -> {job(), session()}.
begin_pass(#session{feed = Before, retained = Reader} = Session) ->
    Read = read_claims(Session),
    {Job, Feed} = warren_replication_feed:begin_pass(Before),
    {fun() -> {retained, warren_replication_retained:read(Reader), Job()} end, Read#session{feed = Feed}}.

%% Returns the pass's next job, or the pass with all fields of a part but those that the sender adds.
-spec continue_pass(result(), {non_neg_integer(), [warren_replication_wire:id()]}, session()) ->
          {job() | map(), session()}.
continue_pass({retained, Page, Result}, Limits, Session) ->
    continue_pass(Result, Limits, Session#session{page = Page});
continue_pass(Result, Limits, #session{peer = Peer, feed = Before} = Session) ->
    case warren_replication_feed:continue_pass(Result, Limits, Before) of
        {#{} = Pass, Feed} ->
            Unverified = warren_replication_feed:list_unverified(Feed),
            warren_replication_status:update({sender, Peer}, #{unverified => Unverified}),
            Added = add_definitions(add_retained(Pass, Session#session{feed = Feed})),
            add_checkpoint(Unverified, add_claims(Added));
        {Job, Feed} -> {Job, Session#session{feed = Feed}}
    end.

%% Returns a part with only the messages that were read outside a pass.
-spec take_part(session()) -> {map(), session()}.
take_part(#session{feed = Before, rewound = Rewound} = Session) ->
    {Taken, Feed} = warren_replication_feed:take_batches(Before),
    Part = warren_replication_retained:limit_time(Taken, Session#session.retained),
    case Rewound of
        true -> {Part, Session#session{feed = Feed}};
        false -> add_checkpoint([], {Part, Session#session{feed = Feed}})
    end.

-spec get_feed(session()) -> warren_replication_feed:feed().
get_feed(#session{feed = Feed}) -> Feed.

-spec put_feed(warren_replication_feed:feed(), session()) -> session().
put_feed(Feed, Session) -> Session#session{feed = Feed}.

-spec read_claims(session()) -> session().
read_claims(#session{due = Due, claims = Known} = Session) ->
    case warren_replication_claims:read_version() of
        Known -> Session;
        Version ->
            Claims = warren_replication_claims:read(),
            Session#session{claims = Version, due = lists:sublist(Due, 1) ++ [{now_ms(), Claims}]}
    end.

%% Whoever is told of a restore has to have the restored messages. Whoever is told that a region is drained
%% hands over the rest, and so has to have the definitions too, with the discards among them.
-spec add_claims({map(), session()}) -> {map(), session()}.
add_claims({#{complete_until := Messages, acknowledged_until := Definitions, unreadable := []} = Part,
            #session{due = [{Read, #{drained := Drained} = Claims} | Later]} = Session})
  when Messages >= Read, Drained =:= [] orelse Definitions >= Read ->
    add_claims({maps:merge(Part, Claims), Session#session{due = Later}});
add_claims(Unchanged) -> Unchanged.

-spec add_retained(map(), session()) -> {map(), session()}.
add_retained(Pass, #session{page = Page, retained = Before} = Session) ->
    {Part, Reader} = warren_replication_retained:add_to_part(Page, Pass, Before),
    {Part, Session#session{page = none, retained = Reader}}.

-spec add_definitions({map(), session()}) -> {map(), session()}.
add_definitions({#{export := Export} = Part, #session{definitions = Told} = Session})
  when Export =:= none; Export =:= Told ->
    {Part, Session};
add_definitions({#{export := #{serving := Epoch, objects := New} = Export} = Part, Session}) ->
    {Extent, Old} = case Session of
                        #session{definitions = #{objects := Told}} -> {changes, Told};
                        #session{rewound = true} -> {rewound, #{}};
                        _ -> {whole, #{}}
                    end,
    Put = #{Key => warren_replication_definitions:normalize(Key, Value)
            || Key := Value <- New, maps:find(Key, Old) =/= {ok, Value}},
    {Part#{definitions => #{serving => Epoch, extent => Extent, objects => Put,
                            deleted => [Key || Key := _ <- Old, not is_map_key(Key, New)]}},
     Session#session{definitions = Export}}.

%% A receiver keeps its old checkpoint until it has been told of all that this region lacks.
-spec add_checkpoint([warren_replication_wire:id()], {map(), session()}) -> {map(), session()}.
add_checkpoint(Unverified,
               {#{batches := Batches} = Part, #session{peer = Peer, checked = Checked} = Session}) ->
    IsDue = case Session of
                #session{rewound = true, definitions = Told} -> Unverified =:= [] andalso Told =/= none;
                _ -> is_map_key(definitions, Part)
                         orelse Batches =/= [] andalso now_ms() - Checked >= ?CHECKPOINTS
            end,
    case IsDue of
        false -> {Part, Session};
        true ->
            Next = warren_replication_checkpoint:advance(Peer, Session#session.checkpoint),
            {Part#{checkpoint => Next},
             Session#session{checkpoint = Next, checked = now_ms(), rewound = false}}
    end.
