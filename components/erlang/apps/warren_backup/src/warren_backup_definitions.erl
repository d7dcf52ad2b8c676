%% The definitions that a backup stores.
-module(warren_backup_definitions).

-export([export/1]).

-define(EXCHANGES,
        "/api/exchanges?disable_stats=true&columns=vhost,name,type,durable,auto_delete,internal,arguments").

%% Returns RabbitMQ's export, without what JSON can't hold. Under an escaped name, a restore would create a
%% queue that no client reads.
-spec export(warren_topology_http:client()) -> term().
export(Http) ->
    #{<<"exchanges">> := Exchanges} = Export = warren_topology_http:read_bytes(Http, "/api/definitions", #{}),
    %% An export omits internal exchanges, but has their bindings.
    Listed = warren_topology_http:read_bytes(Http, ?EXCHANGES, []),
    Internal = [Exchange || #{<<"internal">> := true} = Exchange <- Listed],
    maps:map(fun select_storable/2, Export#{<<"exchanges">> := Exchanges ++ Internal}).

-spec select_storable(binary(), term()) -> term().
select_storable(Section, Objects) when is_list(Objects) ->
    Reduced = [drop_invalid_arguments(Section, Object) || Object <- Objects],
    {Storable, Invalid} = lists:partition(fun is_utf8/1, Reduced),
    _ = Invalid =/= []
        andalso warren_topology_log:info("WARNING: the backup lacks ~b of the ~ts, which are not UTF-8. "
                                         "'warren status' names them", [length(Invalid), Section]),
    Storable;
select_storable(_, Value) -> warren_topology_terms:escape_invalid(Value).

%% RabbitMQ knows no such argument of a queue or an exchange. A binding would route otherwise without it.
-spec drop_invalid_arguments(binary(), term()) -> term().
drop_invalid_arguments(Section, #{<<"arguments">> := #{} = Arguments} = Object)
  when Section =/= <<"bindings">> ->
    Object#{<<"arguments">> := #{Key => Value || Key := Value <- Arguments, is_utf8([Key, Value])}};
drop_invalid_arguments(_, Object) -> Object.

-spec is_utf8(term()) -> boolean().
is_utf8(Value) -> warren_topology_terms:escape_invalid(Value) =:= Value.
