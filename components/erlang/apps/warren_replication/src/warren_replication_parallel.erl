%% Runs a function on several items side by side.
-module(warren_replication_parallel).

-export([map/3]).

%% Returns the results in order, with a default for each item on which the function raises.
-spec map(fun((Item) -> Result), [Item], Default) -> [Result | Default].
map(Function, Items, Default) ->
    Caller = self(),
    Run = fun(Item) ->
                  try Function(Item)
                  catch _:Reason:Stack -> warren_replication_faults:fall_back(Default, Reason, Stack)
                  end
          end,
    Jobs = [spawn_link(fun() -> Caller ! {self(), Run(Item)} end) || Item <- Items],
    [receive {Job, Result} -> Result end || Job <- Jobs].
