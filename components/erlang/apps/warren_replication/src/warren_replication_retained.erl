%% Carries MQTT's retained messages between regions, in the parts of a session.
%%
%% The brokers keep them, outside the plugin (warren_broker_retained). Each region stores what any other one
%% has, and the newest version of a topic wins. So a promotion has nothing to restore. A receiver's first
%% request says what it has, and only then does a part have such messages: a region without MQTT, or with
%% warren 0.11.0, gets none.
-module(warren_replication_retained).

-export([describe/0, store/3, new/3, read/1, add_to_part/3, limit_time/2, decode_row/1]).
%% Called by warren_broker_retained_server.
-export([find_serving_epoch/0]).

-export_type([reader/0, page/0]).

-import(warren_replication_clock, [now_ms/0]).

-type time() :: warren_replication_progress:time().
-type config() :: warren_replication_config:config().

%% digests: what the receiver had at first; none if it wants nothing. complete: until when it has all changes.
%% target: the same once it has the changes up to that number.
-record(reader, {peer :: binary(), config :: config(), digests :: none | map(), cursor = none :: term(),
                 complete :: time(), target = none :: none | {integer(), time()}}).
-opaque reader() :: #reader{}.
%% absent: there is nothing to send or to wait for.
-opaque page() :: absent | failed | stale | map().

-define(SERVER, warren_broker_retained_server).
%% A request has it as a binary, since a sender of 0.11.0 refuses an atom that it does not know.
-define(FIELD, <<"retained">>).
%% Bytes in a part, beyond its last message.
-define(PAGE_BYTES, 262_144).
%% Milliseconds for which a pass or a new session waits for the server, and for which a receiver does.
-define(READ_TIMEOUT, 200).
-define(STORE_TIMEOUT, 5000).

%% Returns the epoch if this region serves applications, or has no role.
-spec find_serving_epoch() -> none | non_neg_integer().
find_serving_epoch() ->
    case warren_replication_config:read() of
        none -> 0;
        #{region := Region} ->
            case warren_replication_role:find_server(Region) of
                Region -> warren_replication_role:read_epoch();
                _ -> none
            end
    end.

%% Returns the fields for a receiver's first request. If the server is busy, the receiver asks for everything.
-spec describe() -> map().
describe() ->
    case call(digests, ?READ_TIMEOUT) of
        absent -> #{};
        failed -> #{?FIELD => #{}};
        Digests -> #{?FIELD => Digests}
    end.

%% The next session gets the rows again that were not stored.
-spec store([map()], binary(), config()) -> ok | absent | failed.
store(Parts, Source, Config) ->
    case [Row || #{retained := Encoded} <- Parts, One <- Encoded, {ok, Row} <- [decode_row(One)],
                 is_included(Row, Config)] of
        [] -> ok;
        Rows -> call({store, Rows, Source}, ?STORE_TIMEOUT)
    end.

%% A retainer computes with the expiry. Pure.
-spec decode_row(binary()) -> {ok, tuple()} | error.
decode_row(Binary) ->
    case warren_replication_payload:decode_term(Binary) of
        {ok, {{<<_/binary>>, Topic}, {Epoch, Time, Broker}, Value} = Row}
          when is_integer(Epoch), is_integer(Time), is_integer(Broker) ->
            case is_value(Topic, Value) of true -> {ok, Row}; false -> error end;
        _ -> error
    end.

-spec is_value(Topic :: term(), term()) -> boolean().
is_value(Topic, cleared) -> is_binary(Topic) orelse Topic =:= all;
is_value(<<_/binary>>, {Qos, <<_/binary>>, #{} = Properties, Timestamp}) ->
    lists:member(Qos, [0, 1, 2]) andalso
        case Properties of
            #{'Message-Expiry-Interval' := Seconds} -> is_integer(Seconds) andalso is_integer(Timestamp);
            _ -> true
        end;
is_value(_, _) -> false.

%% With active-active, a vhost that is deleted in one region stays in the others.
-spec is_included(tuple(), config()) -> boolean().
is_included({{Vhost, Topic}, _, _}, Config) ->
    warren_replication_config:is_vhost_included(Vhost, Config)
        andalso (Topic =/= all orelse warren_replication_role:read_primary() =/= none).

-spec new(binary(), warren_replication_wire:request(), config()) -> reader().
new(Peer, Request, Config) ->
    #reader{peer = Peer, config = Config, digests = maps:get(?FIELD, Request, none),
            complete = warren_replication_progress:long_ago()}.

%% Reads the next page. It is part of a pass's job, since it waits for the server.
-spec read(reader()) -> page().
read(#reader{digests = none}) -> absent;
read(#reader{cursor = none, digests = Digests} = Reader) ->
    case call({open_cursor, Digests}, ?READ_TIMEOUT) of
        Obstacle when is_atom(Obstacle) -> Obstacle;
        Cursor -> read(Reader#reader{cursor = Cursor})
    end;
read(#reader{cursor = Cursor, peer = Peer}) ->
    call({read_page, Cursor, #{bytes => ?PAGE_BYTES, except => Peer}}, ?READ_TIMEOUT).

-spec add_to_part(page(), map(), reader()) -> {map(), reader()}.
add_to_part(absent, Part, Reader) -> {Part, Reader#reader{complete = now_ms()}};
add_to_part(stale, Part, Reader) -> add_to_part(failed, Part, Reader#reader{cursor = none, target = none});
add_to_part(failed, Part, Reader) -> {limit_time(Part, Reader), Reader};
add_to_part(#{rows := Rows, cursor := Cursor, read := Read, last := Last} = Page,
            #{more := More} = Part, #reader{config = Config} = Reader) ->
    Next = advance(Page, Reader#reader{cursor = Cursor}),
    Encoded = [term_to_binary(Row) || Row <- Rows, is_included(Row, Config)],
    Added = case Encoded of [] -> Part; _ -> Part#{retained => Encoded} end,
    {limit_time(Added#{more := More orelse Read < Last}, Next), Next}.

%% Makes a part's `acknowledged_until`, which a switchover waits for, hold for the retained messages too.
-spec limit_time(map(), reader()) -> map().
limit_time(#{acknowledged_until := Until} = Part, #reader{complete = Complete}) ->
    Part#{acknowledged_until := min(Until, Complete)}.

%% A target stays until it is reached, so the time also advances while devices publish faster than is sent.
-spec advance(map(), reader()) -> reader().
advance(#{read := Last, last := Last, complete := Time}, #reader{complete = Before} = Reader) ->
    Reader#reader{complete = max(Before, Time), target = none};
advance(#{read := Read, last := Last, complete := Time}, #reader{complete = Before} = Reader) ->
    case Reader#reader.target of
        none -> Reader#reader{target = {Last, Time}};
        {Number, Then} when Read >= Number ->
            Reader#reader{complete = max(Before, Then), target = {Last, Time}};
        _ -> Reader
    end.

%% The server's supervisor is there while the server restarts.
-spec call(term(), timeout()) -> absent | failed | term().
call(Request, Timeout) ->
    case whereis(warren_broker_retained_server_sup) of
        undefined -> absent;
        _ ->
            try gen_server:call(?SERVER, Request, Timeout)
            catch
                %% The reason has the request, with its messages.
                exit:_:Stack -> warren_replication_faults:fall_back(failed, no_reply, Stack)
            end
    end.
