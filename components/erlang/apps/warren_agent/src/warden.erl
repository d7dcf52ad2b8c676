%% The name by which the agent's container starts it. A running container gets new code, and keeps its
%% command.
-module(warden).

-export([start/0]).

-spec start() -> ok.
start() -> warren_agent:start().
