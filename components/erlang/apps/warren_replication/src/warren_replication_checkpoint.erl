%% Tells whether this region has gone back in time, as after a start from a snapshot of its disks.
%%
%% A sender counts up in this region's store before it sends something, and the receiver stores that number
%% with what it gets. Nothing else counts, so a region that went back stays behind its receiver however much
%% it has done since.
-module(warren_replication_checkpoint).

-export([resume/2, advance/2, is_behind/2]).

-export_type([checkpoint/0]).

%% A region that has gone back starts another series.
-type checkpoint() :: {Series :: binary(), non_neg_integer()}.

%% Returns whether the region has gone back since a receiver got a checkpoint, and the one to count on from.
-spec resume(binary(), none | checkpoint()) -> {boolean(), checkpoint()}.
resume(Peer, Received) ->
    Own = warren_replication_store:query(get_checkpoint, [Peer]),
    case is_behind(Own, Received) of
        false when Own =/= none -> {false, Own};
        IsBehind -> {IsBehind, {crypto:strong_rand_bytes(8), 0}}
    end.

-spec is_behind(none | checkpoint(), none | checkpoint()) -> boolean().
is_behind({Series, Own}, {Series, Received}) -> Own < Received;
is_behind(_, Received) -> Received =/= none.

-spec advance(binary(), checkpoint()) -> checkpoint().
advance(Peer, {Series, Number}) ->
    ok = warren_replication_store:command({checkpoint, Peer, {Series, Number + 1}}),
    {Series, Number + 1}.
