%% How long the stream of a standby copy stays after its vhost has left the document. Pure.
%%
%% It is never empty, since heartbeats pass through it. And a standby can't tell whether the source still has
%% the messages in its queues. So the stream stays for its `max-age`, after which the copy would have ended
%% anyway.
-module(warren_copies_topology).

-export([deadline/5]).

%% The time at which a queue goes whatever it holds, in seconds since 1970; `never` for all but such streams.
%% Kept: by the last run.
-spec deadline(warren_topology_layout:layout(), binary(), warren_topology_document:document(),
               warren_topology_kept:kept(), integer()) ->
          integer() | never.
deadline(#{vhost := Vhost} = Layout, <<"warren.copy.", Rest/binary>> = Name, Document, Kept, Now) ->
    [Source | _] = binary:split(Rest, <<".">>),
    Path = warren_topology_document:api_path(["queues", Vhost, Name]),
    Age = maps:get(<<"max-age">>, warren_topology_layout:effective_definition(Layout, user, {queue, Name}),
                   <<>>),
    case {has_served(Source, Document), Kept, string:to_integer(Age)} of
        {false, _, _} -> Now;
        {true, #{Path := #{<<"until">> := Time}}, _} when is_integer(Time) -> Time;
        {true, _, {Seconds, <<"s">>}} when is_integer(Seconds) -> Now + Seconds;
        _ -> never
    end;
deadline(_, _, _, _, _) -> never.

%% Whether applications may ever have published in a region. Until the first promotion, fencing keeps them out
%% of all but the primary.
-spec has_served(binary(), warren_topology_document:document()) -> boolean().
has_served(Region, Document) ->
    [] =:= [Primary || #{<<"name">> := <<"warren_fence">>,
                         <<"value">> := #{<<"primary">> := Primary, <<"epoch">> := 1}}
                           <- warren_topology_document:section(<<"global_parameters">>, Document),
                       Primary =/= Region].
