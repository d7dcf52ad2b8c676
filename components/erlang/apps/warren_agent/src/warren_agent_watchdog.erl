%% Gives orders to the fence inside each broker (warren_watchdog), and reads its state.
%%
%% While that is turned on or off, only some brokers have one, and this agent may have either configuration.
-module(warren_agent_watchdog).

-export([describe/2, summarize/3, require_lease/4, direct/4, extend/4, revoke/3, is_refusing/1,
         is_unattended/1]).

-export_type([watchdogs/0]).

-type broker() :: warren_agent_broker:broker().
%% By broker, what warren_watchdog:describe/0 returns.
-type watchdogs() :: #{node() => map()}.

-define(WATCHDOG, warren_watchdog).

%% Returns the watchdogs of those brokers that have one, and answer.
-spec describe(broker(), [node()]) -> watchdogs().
describe(Broker, Nodes) ->
    %% Calling a module that a broker lacks would make it search its code path.
    Found = call_each(Broker, Nodes, {erlang, whereis, [?WATCHDOG]}),
    call_each(Broker, [Node || Node := Process <- Found, is_pid(Process)], {?WATCHDOG, describe, []}).

-spec call_each(broker(), [node()], {module(), atom(), [term()]}) -> #{node() => term()}.
call_each(Broker, Nodes, {Module, Function, Arguments}) ->
    case warren_agent_broker:collect_answers(Broker, Nodes, Module, Function, Arguments) of
        {ok, Answers} -> Answers;
        {error, _} -> #{}
    end.

%% Returns what a renewal needs to know (warren_agent_voting:view()). Members: all brokers, running or not.
%% Pure.
-spec summarize(watchdogs(), [node()], IsProbeOverdue :: boolean()) ->
          #{tokens := #{node() => term()}, leased | limited | stalled | alarm => boolean()}.
summarize(Watchdogs, Members, IsProbeOverdue) ->
    {Leased, Alarm} = {is_any(leased, Watchdogs), is_any(alarm, Watchdogs)},
    #{tokens => #{Node => Token || Node := #{token := Token} <- Watchdogs},
      %% An alarm blocks applications' publishers, but not the probe.
      leased => Leased, alarm => Alarm, stalled => Alarm orelse IsProbeOverdue orelse not Leased,
      limited => Members -- [Node || Node := #{limited := true} <- Watchdogs] =:= []}.

-spec is_any(atom(), watchdogs()) -> boolean().
is_any(Key, Watchdogs) -> lists:any(fun(Watchdog) -> map_get(Key, Watchdog) end, maps:values(Watchdogs)).

%% Closes a region none of whose running brokers has a lease. Pure.
-spec require_lease(warren_agent_role:verdict(), warren_agent_config:fence(), watchdogs(), [node()]) ->
          warren_agent_role:verdict().
require_lease(#{open := true, role := {Epoch, _}} = Verdict, #{automatic := _}, Watchdogs, Running)
  when map_size(Watchdogs) =:= length(Running) ->
    case is_any(leased, Watchdogs) of
        true -> Verdict;
        false -> Verdict#{open := false, why := <<"primary at epoch ", (integer_to_binary(Epoch))/binary,
                                                  ", and no majority of the voters renews its lease">>}
    end;
require_lease(Verdict, _, _, _) -> Verdict.

%% Tells the watchdogs whether the region is open.
-spec direct(broker(), watchdogs(), boolean(), warren_agent_config:fence() | #{}) -> ok | {error, term()}.
direct(Broker, Watchdogs, Open, Fence) ->
    Directive = (maps:with([exempt], Fence))#{open => Open, needs_lease => is_map_key(automatic, Fence)},
    order_all(Broker, maps:keys(Watchdogs), {direct, Directive}).

%% Extends each broker's lease from its own token. One that does not answer gets the next renewal.
-spec extend(broker(), non_neg_integer(), #{node() => term()}, integer()) -> ok.
extend(Broker, Epoch, Tokens, Milliseconds) ->
    Orders = [{Node, {extend, Epoch, Token, Milliseconds}} || Node := Token <- Tokens],
    _ = warren_agent_broker:run_parallel(
          [fun() -> warren_agent_broker:call_on(Broker, Node, ?WATCHDOG, order, [Order]) end
           || {Node, Order} <- Orders]),
    ok.

%% Ends the leases below an epoch; an error unless each of these brokers has done it.
-spec revoke(broker(), [node()], non_neg_integer()) -> ok | {error, term()}.
revoke(Broker, Nodes, Below) -> order_all(Broker, Nodes, {revoke, Below}).

-spec order_all(broker(), [node()], tuple()) -> ok | {error, term()}.
order_all(Broker, Nodes, Order) ->
    case Nodes -- maps:keys(call_each(Broker, Nodes, {?WATCHDOG, order, [Order]})) of
        [] -> ok;
        Silent -> {error, {silent, Silent}}
    end.

%% Says whether the watchdog of the broker beside this agent keeps applications out.
-spec is_refusing(broker()) -> boolean().
is_refusing(Broker) -> is_own_false(open, Broker).

%% Says whether that watchdog has not been told yet whether the region is open.
-spec is_unattended(broker()) -> boolean().
is_unattended(Broker) -> is_own_false(attended, Broker).

-spec is_own_false(atom(), broker()) -> boolean().
is_own_false(Key, Broker) ->
    case warren_agent_config:fence_config() of
        #{exempt := _} ->
            case warren_agent_broker:call(Broker, ?WATCHDOG, describe, []) of
                {ok, #{Key := false}} -> true;
                _ -> false
            end;
        _ -> false
    end.
