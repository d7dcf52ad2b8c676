%% Gives warren's global parameters the keys of RabbitMQ 4.4, as soon as its feature flag is on.
%%
%% RabbitMQ would do so at a parameter's next write, by deleting it and then storing the new value. In between
%% the region would have no role, no configuration or no journal, and for ever if the broker ends there.
%%
%% A broker that dies while the flag is being enabled makes RabbitMQ turn the flag off again, perhaps after the
%% keys have moved. The next write then stores an atom beside the binary, and that newer value moves too.
-module(warren_replication_rekeying).

-export([run/1]).

%% Milliseconds between two looks.
-define(INTERVAL, 500).

-spec run(warren_replication_config:config()) -> no_return().
run(Config) ->
    lists:foreach(fun warren_replication_metadata:rekey_global/1, list_names()),
    timer:sleep(?INTERVAL),
    run(Config).

-spec list_names() -> [atom()].
list_names() ->
    HasFlag = warren_replication_series:has_new_flag(),
    [Name || Name <- warren_replication_metadata:list_global_atoms(),
             lists:prefix("warren_", atom_to_list(Name)),
             HasFlag orelse warren_replication_metadata:has_global_binary(Name)].
