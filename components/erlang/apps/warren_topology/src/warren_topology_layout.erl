%% The queues, exchanges, bindings and policies of a live vhost, and which policy applies to what.
-module(warren_topology_layout).

-export([read/2, build_layout/2, effective_policy/3, effective_definition/3, own_policy_name/2]).
-export([list_queues/1, list_winners/4, normalize_arguments/1, read_type/1, unsupported_keys/1]).

-export_type([layout/0, kind/0, level/0]).

-type object() :: warren_topology_document:object().
%% Queues and exchanges by their names, bindings by their sources.
-type layout() :: #{vhost := binary(), queue := #{binary() => object()}, exchange := #{binary() => object()},
                    bindings := #{binary() => [object()]}, user := [object()], operator := [object()]}.
-type kind() :: queue | exchange.
%% Policies, or operator policies.
-type level() :: user | operator.

-define(OF_CLASSIC, [<<"queue-mode">>]).
-define(OF_QUORUM, [<<"delivery-limit">>, <<"dead-letter-strategy">>, <<"max-in-memory-length">>,
                    <<"max-in-memory-bytes">>, <<"target-group-size">>]).
-define(OF_STREAMS, [<<"max-age">>, <<"stream-max-segment-size-bytes">>, <<"initial-cluster-size">>]).
-define(OF_QUEUES, [<<"expires">>, <<"message-ttl">>, <<"dead-letter-exchange">>,
                    <<"dead-letter-routing-key">>, <<"max-length">>, <<"overflow">>]).

%% A vhost that does not exist has nothing.
-spec read(warren_topology_http:client(), binary()) -> layout().
read(Client, Vhost) ->
    build_layout(
      Vhost,
      #{Section => warren_topology_http:read(Client, warren_topology_document:api_path([Section, Vhost]), [])
        || Section
            <- ["queues", "exchanges", "bindings", "policies", "operator-policies"]}).

-spec list_queues(warren_topology_http:client()) -> [{Vhost :: binary(), Name :: binary()}].
list_queues(Client) ->
    Queues = warren_topology_http:read(Client, "/api/queues?columns=vhost,name", []),
    [{Vhost, Name} || #{<<"vhost">> := Vhost, <<"name">> := Name} <- Queues].

%% Lists: the answers of the management API, by the first part of their paths.
-spec build_layout(binary(), #{string() => json:decode_value()}) -> layout().
build_layout(Vhost, Lists) ->
    List = fun(Section) -> maps:get(Section, Lists, []) end,
    Named = fun(Section) -> #{Name => normalize_arguments(One)
                              || #{<<"name">> := Name} = One <- List(Section)} end,
    #{vhost => Vhost, queue => Named("queues"), exchange => Named("exchanges"),
      bindings => maps:groups_from_list(fun(#{<<"source">> := Source}) -> Source end,
                                        fun normalize_arguments/1, List("bindings")),
      user => List("policies"), operator => List("operator-policies")}.

%% The broker returns a table without members as an empty list.
-spec normalize_arguments(object()) -> object().
normalize_arguments(#{<<"arguments">> := #{}} = Object) -> Object;
normalize_arguments(Object) -> Object#{<<"arguments">> => #{}}.

%% The name of the policy that applies to one object alone (`deployed_policies.py`).
-spec own_policy_name(kind(), binary()) -> binary().
own_policy_name(Kind, Name) -> <<"warren.", (atom_to_binary(Kind))/binary, ".", Name/binary>>.

%% The policy in force. Of several of one priority RabbitMQ applies any, so the name that it reports counts.
-spec effective_policy(layout(), level(), {kind(), binary()}) -> object() | none.
effective_policy(Layout, Level, {Kind, Name} = Subject) ->
    Object = maps:get(Name, maps:get(Kind, Layout), #{}),
    Own = own_policy_name(Kind, Name),
    Reported = maps:get(case Level of user -> <<"policy">>; operator -> <<"operator_policy">> end,
                        Object, none),
    case [{{PolicyName =:= Own, PolicyName =:= Reported}, Policy}
          || #{<<"name">> := PolicyName} = Policy
                 <- list_winners(Layout, Level, Subject, read_type(Object))] of
        [] -> none;
        Winners -> element(2, lists:max(Winners))
    end.

%% The type of a live or a declared object.
-spec read_type(object()) -> binary().
read_type(#{<<"arguments">> := #{<<"x-queue-type">> := Type}}) -> Type;
read_type(Object) -> maps:get(<<"type">>, Object, <<>>).

%% Returns the applicable policies of the highest priority, as `policy_selection.py` does. Type: a queue's.
-spec list_winners(layout(), level(), {kind(), binary()}, Type :: binary()) -> [object()].
list_winners(Layout, Level, {Kind, Name}, Type) ->
    Own = own_policy_name(Kind, Name),
    Matching = [{Priority, Policy}
                || #{<<"name">> := PolicyName, <<"priority">> := Priority, <<"pattern">> := Pattern,
                     <<"apply-to">> := To, <<"definition">> := Keys} = Policy <- maps:get(Level, Layout),
                   is_candidate(PolicyName, Own), is_applicable(To, Kind, Type),
                   Keys =:= [] orelse maps:with(unsupported_keys(Type), Keys) =:= #{},
                   re:run(Name, Pattern, [{capture, none}]) =:= match],
    [Policy || {Priority, Policy} <- Matching, Priority =:= element(1, lists:max(Matching))].

%% The keys for which RabbitMQ skips a whole policy, as far as RabbitMQ 4 takes them in a policy.
-spec unsupported_keys(Type :: binary()) -> [binary()].
unsupported_keys(<<"classic">>) -> ?OF_QUORUM ++ ?OF_STREAMS;
unsupported_keys(<<"quorum">>) -> ?OF_CLASSIC ++ ?OF_STREAMS;
unsupported_keys(<<"stream">>) -> ?OF_CLASSIC ++ ?OF_QUORUM ++ ?OF_QUEUES;
unsupported_keys(_) -> [].

%% A vhost may have a thousand policies of other queues, whose patterns need not be tried.
-spec is_candidate(binary(), binary()) -> boolean().
is_candidate(<<"warren.queue.", _/binary>> = PolicyName, Own) -> PolicyName =:= Own;
is_candidate(_, _) -> true.

-spec is_applicable(binary(), kind(), binary()) -> boolean().
is_applicable(<<"all">>, _, _) -> true;
is_applicable(<<"exchanges">>, Kind, _) -> Kind =:= exchange;
is_applicable(<<"queues">>, Kind, _) -> Kind =:= queue;
is_applicable(<<"streams">>, Kind, Type) -> {Kind, Type} =:= {queue, <<"stream">>};
is_applicable(To, Kind, Type) -> {Kind, To} =:= {queue, <<Type/binary, "_queues">>}.

%% The keys of the policy in force, without those by which a link feeds the object.
-spec effective_definition(layout(), level(), {kind(), binary()}) -> object().
effective_definition(Layout, Level, Object) ->
    case effective_policy(Layout, Level, Object) of
        #{<<"definition">> := #{} = Keys} ->
            #{Key => Value || Key := Value <- Keys, string:prefix(Key, "federation-") =:= nomatch};
        _ -> #{}
    end.
