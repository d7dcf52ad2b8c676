%% What a survey says about a change of members: what stands against it, and which members are missing. Pure.
-module(warren_cluster_rules).

-export([describe_unreliable/2, describe_risks/2, describe_stranded/2, describe_replicated/2,
         plan_growth/3, plan_replacements/3]).

-export_type([change/0]).

-type survey() :: warren_cluster_survey:survey().
-type queue() :: warren_cluster_survey:queue().
-type change() :: {queue(), Broker :: binary()}.

%% Says why the cluster can't rely on these brokers while others are away.
-spec describe_unreliable(survey(), [binary()]) -> [binary()].
describe_unreliable(#{members := Members, running := Running, drained := Drained} = Survey, Brokers) ->
    Describe = fun(Broker) ->
        case {lists:member(Broker, Members), is_map_key(Broker, Running), lists:member(Broker, Drained)} of
            {false, _, _} -> [<<Broker/binary, " is not a member of the cluster">>];
            {_, false, _} -> [<<Broker/binary, " is not running">>];
            {_, _, true} -> [<<Broker/binary, " is in maintenance mode">>];
            _ -> [<<(name_queue(Queue))/binary, " is not in sync on ", Broker/binary>>
                  || #{members := All, synced := Synced} = Queue <- list_replicated(Survey),
                     lists:member(Broker, All -- Synced)]
        end
    end,
    lists:flatmap(Describe, Brokers).

%% Says why no broker should stop now, if only these are to go on.
-spec describe_risks(survey(), [binary()]) -> [binary()].
describe_risks(#{members := Members, running := Running, alarms := Alarms} = Survey, Brokers) ->
    [<<Broker/binary, " has a ", Resource/binary, " alarm">> || [Broker, Resource] <- Alarms]
        ++ if 2 * map_size(Running) > length(Members) -> []; true -> [<<"the cluster has no quorum">>] end
        ++ describe_unreliable(Survey, Brokers)
        ++ [<<(name_queue(Queue))/binary, " has no quorum">>
            || #{members := All, synced := Synced} = Queue <- list_replicated(Survey),
               2 * length(Synced) =< length(All)].

%% Names the queues that would be lost with these brokers.
-spec describe_stranded(survey(), [binary()]) -> [binary()].
describe_stranded(#{queues := Queues}, Leaving) ->
    [<<"classic queue ", (name_queue(Queue))/binary, " is only on ", Broker/binary>>
     || #{type := classic, members := [Broker]} = Queue <- Queues, lists:member(Broker, Leaving)].

%% Names the queues that have a member on one of these brokers.
-spec describe_replicated(survey(), [binary()]) -> [binary()].
describe_replicated(Survey, Leaving) ->
    [<<(name_queue(Queue))/binary, " has members on brokers that would leave">>
     || #{members := Members} = Queue <- list_replicated(Survey), Members -- Leaving =/= Members].

%% A queue should have the members that it asks for; else an odd number of them, and at least `Least`.
-spec plan_growth(survey(), [binary()], integer()) -> [change()].
plan_growth(Survey, Onto, Least) ->
    IsShort = fun(#{size := 0, members := Members}) -> length(Members) < max(Least, length(Members) bor 1);
                 (#{size := Size, members := Members}) -> length(Members) < Size
              end,
    place_members(Survey, Onto, IsShort).

%% Of an even number of members, one is the replacement that an earlier step has added.
-spec plan_replacements(survey(), binary(), [binary()]) -> [change()].
plan_replacements(Survey, Leaving, Staying) ->
    IsShort = fun(#{size := Asked, members := Members}) ->
                  Size = case Asked of 0 -> (length(Members) - 1) bor 1; _ -> Asked end,
                  lists:member(Leaving, Members) andalso length(Members -- (Members -- Staying)) < Size
              end,
    place_members(Survey, Staying, IsShort).

%% Gives each queue that is short one more member, on the emptiest broker.
-spec place_members(survey(), [binary()], fun((queue()) -> boolean())) -> [change()].
place_members(Survey, Onto, IsShort) ->
    Queues = list_replicated(Survey),
    Loads = #{Broker => length([All || #{members := All} <- Queues, lists:member(Broker, All)])
              || Broker <- Onto},
    Place = fun(#{members := Members} = Queue, Before) ->
                {Load, Broker} = lists:min([{map_get(Free, Before), Free} || Free <- Onto -- Members]),
                {{Queue, Broker}, Before#{Broker := Load + 1}}
            end,
    Short = [Queue || #{members := Members} = Queue <- Queues, Onto -- Members =/= [], IsShort(Queue)],
    element(1, lists:mapfoldl(Place, Loads, Short)).

-spec list_replicated(survey()) -> [queue()].
list_replicated(#{queues := Queues}) -> [Queue || #{type := Type} = Queue <- Queues, Type =/= classic].

-spec name_queue(queue()) -> binary().
name_queue(#{vhost := Vhost, name := Name}) -> <<Vhost/binary, "/", Name/binary>>.
