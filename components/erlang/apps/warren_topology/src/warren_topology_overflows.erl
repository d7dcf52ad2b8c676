%% Has a classic queue refuse new messages before it gets the length limit at which it is to do so.
%%
%% A classic queue applies a new policy key by key, and `max-length` before `overflow`
%% (rabbit_amqqueue_process, process_args_policy). So with 50 messages and the new policy `max-length: 10,
%% overflow: reject-publish`, it first drops 40. Such a policy is therefore set without its limits at first.
-module(warren_topology_overflows).

-export([build_document/2]).

-import(warren_topology_document, [api_path/1, section/2]).

-type client() :: warren_topology_http:client().
-type document() :: warren_topology_document:document().
-type object() :: warren_topology_document:object().

-define(LIMITS, [<<"max-length">>, <<"max-length-bytes">>]).

%% Returns those of a document's policies and operator policies that are to be set without their limits.
-spec build_document(client(), document()) -> document().
build_document(Client, Document) ->
    Policies = [Policy || Policy <- section(<<"policies">>, Document), is_refusing(Policy)],
    Operators = [One || #{<<"component">> := <<"operator_policy">>, <<"value">> := Value} = One
                            <- section(<<"parameters">>, Document), is_refusing(Value)],
    Dropping = #{Vhost => list_dropping_queues(Client, Vhost)
                 || Vhost <- lists:usort([Vhost || #{<<"vhost">> := Vhost} <- Policies ++ Operators])},
    IsNeeded = fun(Section, #{<<"vhost">> := Vhost, <<"name">> := Name}, Policy) ->
                       matches_any(Policy, maps:get(Vhost, Dropping))
                           andalso not is_set(Client, api_path([Section, Vhost, Name]), Policy)
               end,
    Sections = #{<<"policies">> => [lift_limits(One) || One <- Policies, IsNeeded("policies", One, One)],
                 <<"parameters">> => [One#{<<"value">> := lift_limits(Value)}
                                      || #{<<"value">> := Value} = One <- Operators,
                                         IsNeeded("operator-policies", One, Value)]},
    #{Section => Objects || Section := [_ | _] = Objects <- Sections}.

-spec is_refusing(object()) -> boolean().
is_refusing(#{<<"definition">> := #{<<"overflow">> := <<"reject-publish", _/binary>>} = Keys} = Policy) ->
    maps:with(?LIMITS, Keys) =/= #{} andalso maps:get(<<"apply-to">>, Policy, <<>>) =/= <<"quorum_queues">>;
is_refusing(_) -> false.

%% The statistics may be too old to say that a queue refuses already, so only its argument does.
-spec list_dropping_queues(client(), binary()) -> [binary()].
list_dropping_queues(Client, Vhost) ->
    Queues = warren_topology_http:read(Client, [api_path(["queues", Vhost]), "?disable_stats=true"], []),
    [Name || Queue <- Queues,
             #{<<"name">> := Name, <<"arguments">> := Arguments} = Live
                 <- [warren_topology_layout:normalize_arguments(Queue)],
             warren_topology_layout:read_type(Live) =:= <<"classic">>,
             not is_map_key(<<"x-overflow">>, Arguments)].

-spec matches_any(object(), [binary()]) -> boolean().
matches_any(#{<<"pattern">> := Pattern}, Queues) ->
    lists:any(fun(Queue) -> re:run(Queue, Pattern, [{capture, none}]) =:= match end, Queues).

-spec is_set(client(), iodata(), object()) -> boolean().
is_set(Client, Path, Policy) ->
    Compared = [<<"pattern">>, <<"apply-to">>, <<"priority">>, <<"definition">>],
    maps:with(Compared, warren_topology_http:read(Client, Path, #{})) =:= maps:with(Compared, Policy).

-spec lift_limits(object()) -> object().
lift_limits(#{<<"definition">> := Keys} = Policy) -> Policy#{<<"definition">> := maps:without(?LIMITS, Keys)}.
