%% How far other regions' clocks are ahead of this one's, at least. Pure.
%%
%% Each message says when it was sent, by the sender's clock. One that seems to arrive before it was sent
%% comes from a clock that is ahead. How long a message took is unknown, so a clock that is behind only shows
%% in the other region.
-module(warren_agent_clock_skew).

-export([recent_skews/2, last_skews/1]).

%% Milliseconds after which a message says nothing of a clock any more, which may have been set since.
-define(SILENCE, 10_000).

%% Returns milliseconds by region; a value below 0 says nothing. Cached: the cache's entries of heartbeats and
%% roles.
-spec recent_skews(map(), integer()) -> #{binary() => integer()}.
recent_skews(Cached, Now) ->
    last_skews(maps:filter(fun(_, #{arrived := Arrived}) -> Now - Arrived < ?SILENCE; (_, _) -> false end,
                           Cached)).

%% Like recent_skews/2, but by the last message however old: nothing else is known of a lost region.
-spec last_skews(map()) -> #{binary() => integer()}.
last_skews(Cached) ->
    Ahead = [{Source, Time - Arrived} || Key := #{time := Time, arrived := Arrived} <- Cached,
                                         Source <- source_region(Key)],
    %% The fastest message says most.
    maps:map(fun(_, All) -> lists:max(All) end,
             maps:groups_from_list(fun({Source, _}) -> Source end, fun({_, By}) -> By end, Ahead)).

-spec source_region(warren_agent_cache:key()) -> [binary()].
source_region({beat, _, Source}) -> [Source];
source_region({told, Source}) -> [Source];
source_region(_) -> [].
