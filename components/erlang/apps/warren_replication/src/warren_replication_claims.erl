%% What regions say that they have restored, and whose word counts.
%%
%% A claim is the index up to which a region has restored another one's queue: others may then drop those
%% messages. A region has drained a lost one when it has restored all that it has of it. Whatever a third
%% region still holds then is nowhere else, and that region hands it over.
-module(warren_replication_claims).

-export([read/0, read_version/0, record_change/0, record_drained/2, skip_claimed/2, can_forward/2,
         is_lost/1]).

-type config() :: warren_replication_config:config().

%% Milliseconds without a part after which a region counts as lost.
-define(SILENT, 10_000).

%% Returns this region's claims.
-spec read() -> #{taken := warren_replication_wire:last_indexes(), drained := [binary()]}.
read() ->
    Drained = lists:sort([Source || Source := now <- warren_replication_status:read_fields(drained)]),
    #{drained => Drained, taken => maps:get(here, warren_replication_store:inspect(list_taken, []))}.

%% Returns something that changes when they do.
-spec read_version() -> term().
read_version() -> warren_replication_status:read_field(claims, version).

-spec record_change() -> ok.
record_change() -> warren_replication_status:update(claims, #{version => make_ref()}).

-spec record_drained(binary(), IsEmpty :: boolean()) -> ok.
record_drained(Source, IsEmpty) ->
    Before = warren_replication_status:read_field(drained, Source),
    State = case {warren_replication_status:can_restore(Source), IsEmpty andalso is_lost(Source)} of
                {true, true} -> now;
                {true, false} when Before =/= none -> earlier;
                _ -> none
            end,
    case State of
        Before -> ok;
        _ ->
            warren_replication_status:update(drained, #{Source => State}),
            record_change()
    end.

%% Drops from a replica what others have restored. Only the region that has its traffic is believed, and
%% others once this one has drained it: so no region can empty the replica of a third.
-spec skip_claimed(binary(), config()) -> ok.
skip_claimed(Source, #{peers := Peers}) ->
    _ = [warren_replication_store:command({skip, Source, Claims})
         || Claimant := _ <- Peers, Claimant =/= Source, warren_replication_store:is_upgraded(),
            Claimant =:= warren_replication_role:find_server(Source)
                orelse warren_replication_status:read_field(drained, Source) =/= none,
            Claims <- [warren_replication_store:inspect(list_unskipped, [Source, Claimant])],
            map_size(Claims) > 0],
    ok.

%% Says whether what a replica holds after skip_claimed/2 is for this region to hand over.
-spec can_forward(binary(), config()) -> boolean().
can_forward(Source, #{peers := Peers}) ->
    maybe
        true ?= map_size(Peers) > 1 andalso is_lost(Source),
        Server = warren_replication_role:find_server(Source),
        #{epoch := Epoch} = warren_replication_status:read_directive(),
        #{epoch := Epoch, drained := Drained} ?= warren_replication_status:read_fields({replica, Server}),
        Server =/= Source andalso lists:member(Source, Drained)
    else
        _ -> false
    end.

-spec is_lost(binary()) -> boolean().
is_lost(Source) ->
    case warren_replication_status:read_field({replica, Source}, answered) of
        none -> true;
        Time -> os:system_time(millisecond) - Time > ?SILENT
    end.
