%% Decides until when a broker is open to applications. Pure; times are monotonic milliseconds.
%%
%% A lease counts from a token: a reading of this broker's own clock, which the agent took before it asked the
%% voters. So an order that arrives late, as from an agent that was frozen, extends nothing beyond what the
%% voters have promised.
-module(warren_watchdog_state).

-export([new/1, apply_order/2, open_until/1, is_before/2, describe/2]).

-export_type([state/0, order/0, deadline/0]).

-type deadline() :: none | integer() | infinity.
%% life: identifies this run, since the clock of another one is not comparable. open: as the agent decided.
%% attended: whether it has decided at all. epoch: of the lease. lowest_epoch: leases below it are revoked.
%% exempt: users that may connect while the broker is closed.
-type state() :: #{life := binary(), open := boolean(), attended := boolean(), deadline := deadline(),
                   epoch := non_neg_integer(), lowest_epoch := non_neg_integer(), exempt := [binary()]}.
-type token() :: {binary(), integer()}.
-type order() :: {direct, #{open := boolean(), needs_lease := boolean(), exempt => [binary()]}}
               | {extend, non_neg_integer(), token(), Milliseconds :: pos_integer()}
               | {revoke, Below :: non_neg_integer()}.

-spec new(binary()) -> state().
new(Life) ->
    #{life => Life, open => false, attended => false, deadline => none, epoch => 0, lowest_epoch => 0,
      exempt => []}.

%% A broker that needed no lease so far stays open until it gets its first one.
-spec apply_order(order(), state()) -> state().
apply_order({direct, #{needs_lease := Needed} = Directive}, #{deadline := Deadline} = State) ->
    (maps:merge(State, maps:with([open, exempt], Directive)))
        #{attended := true, deadline := if Needed -> Deadline; true -> infinity end};
apply_order({extend, Epoch, {Life, Asked}, Milliseconds},
            #{life := Life, deadline := Deadline, epoch := Last, lowest_epoch := Lowest} = State)
  when Epoch >= Lowest, Epoch >= Last ->
    State#{epoch := Epoch, deadline := if is_integer(Deadline) -> max(Deadline, Asked + Milliseconds);
                                          true -> Asked + Milliseconds
                                       end};
apply_order({extend, _, _, _}, State) -> State;
apply_order({revoke, Below}, #{epoch := Epoch, deadline := Deadline, lowest_epoch := Lowest} = State) ->
    State#{lowest_epoch := max(Lowest, Below), deadline := if Epoch < Below -> none; true -> Deadline end}.

-spec open_until(state()) -> deadline().
open_until(#{open := true, deadline := Deadline}) -> Deadline;
open_until(_) -> none.

-spec is_before(integer(), deadline()) -> boolean().
is_before(_, none) -> false;
is_before(Now, Deadline) -> Deadline =:= infinity orelse Now < Deadline.

%% leased: whether the lease lasts, also in a closed broker. limited: whether it has an end.
-spec describe(state(), integer()) ->
          #{token := token(), open := boolean(), attended := boolean(), leased := boolean(),
            limited := boolean()}.
describe(#{life := Life, deadline := Deadline, attended := Attended} = State, Now) ->
    #{token => {Life, Now}, open => is_before(Now, open_until(State)), attended => Attended,
      leased => is_before(Now, Deadline), limited => Deadline =/= infinity}.
