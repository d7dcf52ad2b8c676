%% Decides whether a failover to a standby would carry a queue's messages. Pure.
-module(warren_agent_coverage).

-export([standby_regions/1, decide_coverage/4, is_internal_queue/1]).

-export_type([kind/0, reason/0, decision/0]).

%% temporary: exclusive, auto-delete or not durable. Such a queue does not outlive its clients or its broker.
-type kind() :: quorum | classic | stream | temporary.
%% Why messages are not carried; the command `warren` has the text and remedy of each.
%% left_out: the stack says so; unreplicated: the standby keeps no replica of this region.
-type reason() :: left_out | classic | unreplicated.
%% ignored: it is temporary, or promises nothing, or is replicated, which its standby reports on.
-type decision() :: reason() | ignored.

-spec standby_regions(warren_agent_config:config()) -> [binary()].
standby_regions(#{region := Region, fence := Fence}) ->
    [Member || #{members := Members} <- [Fence], lists:member(Region, Members), Member <- Members,
               Member =/= Region].

%% The one place that says why a queue is not carried to a standby.
-spec decide_coverage(warren_agent_config:queue(), kind(), Standby :: binary(),
                      warren_agent_config:config()) -> decision().
decide_coverage({_, Name} = Queue, Kind, Standby, Config) ->
    case {Kind =:= temporary orelse is_at_most_once(Name), Config} of
        {true, _} -> ignored;
        {_, #{replication := #{sources := #{Standby := _}, excluded := Excluded}}} ->
            case is_excluded(Queue, Excluded) of
                true -> left_out;
                false when Kind =:= classic -> classic;
                false -> ignored
            end;
        _ -> unreplicated
    end.

-spec is_excluded(warren_agent_config:queue(), #{binary() => null | [binary()]}) -> boolean().
is_excluded({Vhost, Name}, Excluded) ->
    Patterns = maps:get(Vhost, Excluded, []),
    Patterns =:= null orelse
        lists:any(fun(One) -> re:run(Name, One) =/= nomatch end, Patterns ++ maps:get(<<>>, Excluded, [])).

%% Whether a queue is that of an MQTT session's subscriptions with QoS 0, whose messages may be lost.
-spec is_at_most_once(binary()) -> boolean().
is_at_most_once(<<"mqtt-subscription-", Rest/binary>>) ->
    binary:longest_common_suffix([Rest, <<"qos0">>]) =:= 4;
is_at_most_once(_) -> false.

%% Whether a queue belongs to warren or to a federation link, and not to an application.
-spec is_internal_queue(binary()) -> boolean().
is_internal_queue(<<"warren.", _/binary>>) -> true;
is_internal_queue(<<"federation: ", _/binary>>) -> true;
is_internal_queue(_) -> false.
