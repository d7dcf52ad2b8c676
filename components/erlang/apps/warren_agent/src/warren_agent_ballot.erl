%% What a region stores as a voter, and what it tells the others: JSON, version 1. Pure.
%%
%% A ballot is stored before it is told. What another region tells is input: a field of another form is
%% dropped.
-module(warren_agent_ballot).

-export([new/0, encode/1, decode/1, parse_statement/1, decode_pause/1]).

-export_type([ballot/0, statement/0, grant/0, elected/0, pause/0]).

%% epoch: the highest that the voter has acted in. armed: whether the primary closes without a lease; nobody
%% is elected before that. leased: the highest epoch at which this region has had a majority's lease.
%% complete: the primary's clock until which this region's replica has its messages.
%% sync, inherited: see warren_agent_sync_record. sync_epoch: the region takes no record of a lower epoch.
-type ballot() :: #{epoch := non_neg_integer(), armed := boolean(), leased := non_neg_integer(),
                    grant => grant(), vote => #{epoch := non_neg_integer(), for := binary()},
                    complete => #{epoch := non_neg_integer(), clock := non_neg_integer()},
                    elected => elected(), sync => warren_agent_sync_record:sync_record(),
                    sync_epoch => non_neg_integer(),
                    inherited => #{epoch := non_neg_integer(), from := binary()}}.
%% The last renewal of a lease that the voter has granted; the primary's own grant is its request.
%% clock: milliseconds for which the holder has renewed it at this epoch. ms: the lease's length.
%% healthy: whether the holder had its lease, or heard a majority that would grant it.
-type grant() :: #{holder := binary(), epoch := non_neg_integer(), clock := non_neg_integer(),
                   ms := non_neg_integer(), healthy := boolean()}.
%% The last automatic promotion. at: when this region learned of it, in milliseconds since 1970.
-type elected() :: #{epoch := non_neg_integer(), from := binary(), to := binary(), votes := [binary()],
                     lag_ms := non_neg_integer(), at := non_neg_integer()}.
%% The last `warren pause` or `resume`: the one with the highest serial number counts.
-type pause() :: #{serial := non_neg_integer(), paused := boolean(), by := binary()}.
%% A ballot, and what holds at the moment. suspects: the primary is lost or stalled, seen from here.
%% prevote: it would also vote. standing: it asks for votes at the epoch of its own.
%% released: none of its brokers has a lease of a lower epoch.
%% stalled: it is primary, and confirms nothing at the moment. alarm: it has a memory or disk alarm.
%% outdated: it lacks something that the stack has declared in the primary.
%% A region that is no voter only tells its sync record.
-type statement() :: #{epoch := non_neg_integer(), armed := boolean(), suspects := boolean(),
                       prevote := boolean(), standing := boolean(), released := non_neg_integer(),
                       pause => pause(), stalled => boolean(), alarm => boolean(), outdated => boolean(),
                       atom() => term()}
                   | #{sync_epoch => non_neg_integer(), sync => warren_agent_sync_record:sync_record()}.
-type form() :: number | boolean | name | names | #{atom() => form()}.

-define(BALLOT,
        #{epoch => number, armed => boolean, leased => number,
          grant => #{holder => name, epoch => number, clock => number, ms => number, healthy => boolean},
          vote => #{epoch => number, for => name}, complete => #{epoch => number, clock => number},
          elected => #{epoch => number, from => name, to => name, votes => names, lag_ms => number,
                       at => number},
          sync => #{epoch => number, serial => number, id => name, primary => name, standby => name,
                    without_standby => name},
          sync_epoch => number, inherited => #{epoch => number, from => name}}).
-define(PAUSE, #{serial => number, paused => boolean, by => name}).
-define(MAX_NAME_BYTES, 256).
-define(MAX_NAMES, 100).

-spec new() -> ballot().
new() -> #{epoch => 0, armed => false, leased => 0}.

-spec encode(ballot()) -> binary().
encode(Ballot) -> iolist_to_binary(json:encode(Ballot#{v => 1})).

%% error: a ballot of another version, which must not be replaced.
-spec decode(term()) -> {ok, ballot()} | error.
decode(not_found) -> {ok, new()};
decode(Text) ->
    case warren_agent_parameter:decode_json(Text) of
        #{<<"v">> := 1} = Json -> {ok, maps:merge(new(), take_fields(?BALLOT, Json))};
        _ -> error
    end.

-spec parse_statement(map()) -> statement().
parse_statement(#{<<"sync_epoch">> := _} = Json) when not is_map_key(<<"epoch">>, Json) ->
    take_fields(maps:with([sync, sync_epoch], ?BALLOT), Json);
parse_statement(Json) ->
    Forms = #{suspects => boolean, prevote => boolean, standing => boolean, released => number,
              stalled => boolean, alarm => boolean, outdated => boolean, pause => ?PAUSE},
    maps:merge((new())#{suspects => false, prevote => false, standing => false, released => 0},
               take_fields(maps:merge(?BALLOT, Forms), Json)).

%% Reads the text that the commands store; without one, nothing is paused.
-spec decode_pause(term()) -> pause().
decode_pause(Text) ->
    case parse(?PAUSE, warren_agent_parameter:decode_json(Text)) of
        {ok, Pause} -> Pause;
        error -> #{serial => 0, paused => false, by => <<>>}
    end.

-spec take_fields(#{atom() => form()}, map()) -> map().
take_fields(Forms, Json) ->
    #{Key => Value
      || Key := Form <- Forms, {ok, Value} <- [parse(Form, maps:get(atom_to_binary(Key), Json, none))]}.

-spec parse(form(), term()) -> {ok, term()} | error.
parse(number, Value) when is_integer(Value), Value >= 0, Value < 1 bsl 53 -> {ok, Value};
parse(boolean, Value) when is_boolean(Value) -> {ok, Value};
parse(name, Value) when is_binary(Value), byte_size(Value) =< ?MAX_NAME_BYTES -> {ok, Value};
parse(names, Values) when length(Values) =< ?MAX_NAMES ->
    {ok, [Name || Value <- Values, {ok, Name} <- [parse(name, Value)]]};
parse(#{} = Forms, #{} = Json) ->
    case take_fields(Forms, Json) of
        Fields when map_size(Fields) =:= map_size(Forms) -> {ok, Fields};
        _ -> error
    end;
parse(_, _) -> error.
