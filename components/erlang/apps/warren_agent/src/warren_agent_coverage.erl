%% Decides which messages of a queue a failover to a standby would carry. Pure.
-module(warren_agent_coverage).

-export([standby_regions/1, build_index/2, decide_coverage/3, is_internal_queue/1]).

-export_type([kind/0, reason/0, index/0, decision/0]).

%% temporary: exclusive, auto-delete or not durable. Such a queue does not outlive its clients or its broker.
-type kind() :: quorum | classic | stream | temporary.
%% Why messages are not carried; the command `warren` has the text and remedy of each.
%% left_out: the stack says so; undeclared: the stack does not know the queue; unrouted: no copied exchange
%% routes to it; expires: the standby deletes the queue, which has no consumers there; bypassed: the queue is
%% copied, but these messages passed no copied exchange.
-type reason() :: left_out | stream | classic | undeclared | unrouted | expires | bypassed.
%% {exchanges, Names}: only the messages that were published to one of these exchanges.
%% ignored: it is temporary, or promises nothing, or is replicated as a whole, which its standby reports on.
-type decision() :: {exchanges, [binary()]} | {none, reason()} | ignored.
-opaque index() :: #{copied := #{warren_agent_config:queue() => [binary()]},
                     declared := #{warren_agent_config:queue() => true},
                     expiring := #{warren_agent_config:queue() => true},
                     left_out := #{binary() | warren_agent_config:queue() => true},
                     excluded => #{binary() => null | [binary()]}}.

-spec standby_regions(warren_agent_config:config()) -> [binary()].
standby_regions(#{region := Region, copies := Copies, fence := Fence}) ->
    lists:usort([Target || #{source := Source, target := Target} <- Copies, Source =:= Region]
                ++ [Member || #{members := Members} <- [Fence], lists:member(Region, Members),
                              Member <- Members]) -- [Region].

%% Indexes what the configuration says about one standby, for many decisions.
-spec build_index(warren_agent_config:config(), binary()) -> index().
build_index(#{replication := #{sources := Sources, excluded := Excluded}}, Standby)
  when is_map_key(Standby, Sources) ->
    #{copied => #{}, declared => #{}, expiring => #{}, left_out => #{}, excluded => Excluded};
build_index(#{region := Region, copies := Copies, queues := Declared, left_out := LeftOut,
              expiring := Expiring},
            Standby) ->
    Entries = [{{Vhost, Queue}, Entry}
               || #{source := Source, target := Target, vhost := Vhost, exchange := Exchange, via := Via,
                    queues := Queues} <- Copies,
                  {Source, Target} =:= {Region, Standby}, Queue <- Queues, Entry <- [Exchange | Via]],
    #{copied => maps:groups_from_list(fun({Queue, _}) -> Queue end, fun({_, Entry}) -> Entry end,
                                      lists:usort(Entries)),
      declared => maps:from_keys(Declared, true), expiring => maps:from_keys(Expiring, true),
      left_out => maps:from_keys([Place || {Target, Place} <- LeftOut, Target =:= Standby], true)}.

%% The one place that says whether a queue is carried to a standby: wholly, partly or not, and why.
-spec decide_coverage(warren_agent_config:queue(), kind(), index()) -> decision().
decide_coverage({Vhost, Name}, Kind, #{excluded := Excluded}) ->
    Patterns = maps:get(Vhost, Excluded, []),
    IsAtMostOnce = is_at_most_once(Name),
    OfAllVhosts = maps:get(<<>>, Excluded, []),
    LeftOut = Patterns =:= null
        orelse lists:any(fun(One) -> re:run(Name, One) =/= nomatch end, Patterns ++ OfAllVhosts),
    if
        Kind =:= temporary; IsAtMostOnce -> ignored;
        LeftOut -> {none, left_out};
        Kind =:= quorum; Kind =:= stream -> ignored;
        true -> {none, Kind}
    end;
decide_coverage({Vhost, Name} = Queue, Kind,
                #{copied := Copied, declared := Declared, left_out := LeftOut, expiring := Expiring}) ->
    IsAtMostOnce = is_at_most_once(Name),
    if
        Kind =:= temporary; IsAtMostOnce -> ignored;
        is_map_key(Vhost, LeftOut); is_map_key(Queue, LeftOut) -> {none, left_out};
        Kind =:= stream; Kind =:= classic -> {none, Kind};
        is_map_key(Queue, Expiring) -> {none, expires};
        is_map_key(Queue, Copied) -> {exchanges, map_get(Queue, Copied)};
        is_map_key(Queue, Declared) -> {none, unrouted};
        true -> {none, undeclared}
    end.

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
