%% Keeps a promotion from creating definitions again that applications have deleted since the region opened.
%%
%% An open region that takes over another one's traffic creates the objects that it lacks. But an object that
%% the follower has already seen to is missing only because somebody has deleted it. So only the objects that
%% have arrived since the last comparison are created, and those that have failed.
-module(warren_replication_inheritance).

-export([record_opening/2, has_opened/1, record_comparison/3, omit_compared/2]).

-type key() :: warren_replication_definitions:key().
-type objects() :: warren_replication_definitions:objects().

%% Notes that the region is open during a promotion. If all its brokers restart, it is closed again for a
%% while, and must not take that for the time before it opened. A directive also says `open` of a closed
%% region that may still have a client.
-spec record_opening(binary(), warren_replication_status:directive()) -> ok.
record_opening(Source, #{open := true, epoch := Epoch, promoting := Sources}) ->
    _ = lists:member(Source, Sources) andalso warren_replication_role:read_openness() =:= open
        andalso warren_replication_metadata:read_own([opened]) =/= Epoch
        andalso warren_replication_metadata:write_own([opened], Epoch),
    ok;
record_opening(_, _) -> ok.

%% Says whether applications may have changed definitions at the directive's epoch.
-spec has_opened(warren_replication_status:directive()) -> boolean().
has_opened(#{epoch := Epoch} = Directive) ->
    maps:get(open, Directive, true) orelse warren_replication_metadata:read_own([opened]) =:= Epoch.

%% Notes the objects of a source that this region has, or has had. They are kept in memory. The metadata store
%% only says that a promotion has made a comparison, and which objects have failed in it.
-spec record_comparison(binary(), objects(), Failed :: [key()]) -> ok.
record_comparison(Source, Objects, Failed) ->
    Keys = maps:keys(Objects) -- Failed,
    #{epoch := Epoch} = Directive = warren_replication_status:read_directive(),
    _ = lists:member(Source, maps:get(promoting, Directive, []))
        andalso warren_replication_metadata:read_own([compared, Source]) =/= {Epoch, Failed}
        andalso warren_replication_metadata:write_own([compared, Source], {Epoch, Failed}),
    warren_replication_status:update({definitions, Source},
                                     #{compared => {warren_replication_role:read_epoch(), Keys}}).

%% Returns those of a source's objects that a promotion may create.
-spec omit_compared(binary(), objects()) -> objects().
omit_compared(Source, Objects) ->
    Epoch = warren_replication_role:read_epoch(),
    case {has_opened(warren_replication_status:read_directive()),
          warren_replication_status:read_field({definitions, Source}, compared),
          warren_replication_metadata:read_own([compared, Source])} of
        {false, _, _} -> Objects;
        {_, {Epoch, Keys}, _} -> maps:without(Keys, Objects);
        %% The store has a new leader, which also leaves out what has arrived since the last comparison.
        {_, _, {Epoch, Failed}} -> maps:with(Failed, Objects);
        {_, {Before, Keys}, _} when Before =:= Epoch - 1 -> maps:without(Keys, Objects);
        _ -> Objects
    end.
