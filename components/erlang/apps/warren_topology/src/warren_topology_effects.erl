%% Reads back what is in effect on the declared queues and exchanges, and fails if a declared setting is not.
%%
%% An import reports neither a queue that it could not declare, nor a policy that does not apply: RabbitMQ may
%% skip it, or apply one that somebody else has made. `warren/observe/status/overridden.py` finds the same.
-module(warren_topology_effects).

-export([check_bindings/2, check_document/2, describe_differences/2]).

-import(warren_topology_document, [api_path/1, section/2]).

-type client() :: warren_topology_http:client().
-type document() :: warren_topology_document:document().
-type object() :: warren_topology_document:object().
-type layout() :: warren_topology_layout:layout().
-type subject() :: {warren_topology_layout:kind(), Name :: binary()}.
%% The name and the keys of a policy; none and no keys without one.
-type applied() :: {binary() | none, object()}.

%% Looks at a difference: the broker that answers may be a moment behind the one that has imported.
-define(LOOKS, 4).

%% DEFAULT_PRIORITY of `document_policies.py`. Anybody's policy may take the place of that one.
-define(DEFAULT_PRIORITY, -101).

%% Differences that a failure names.
-define(SHOWN, 5).

%% RabbitMQ imports no queue and no binding while its cluster has fewer members than
%% `target_cluster_size_hint`, which a broker reads when it starts.
-define(NOT_CREATED, "was not created. If the region has fewer brokers than when they started, run `warren "
                     "restart`; otherwise the broker's log says why. Then run up again.").

%% Fails if a declared binding is missing. That has to be known before the bindings that it replaces go.
-spec check_bindings(client(), document()) -> ok.
check_bindings(Client, Document) ->
    Transient = [{Vhost, Name} || Section <- [<<"queues">>, <<"exchanges">>],
                                  #{<<"vhost">> := Vhost, <<"name">> := Name} = One
                                      <- section(Section, Document),
                                  is_transient(warren_topology_layout:normalize_arguments(One), #{})],
    Lasting = [Binding || #{<<"vhost">> := Vhost, <<"source">> := From, <<"destination">> := To} = Binding
                              <- section(<<"bindings">>, Document),
                          not lists:member({Vhost, From}, Transient),
                          not lists:member({Vhost, To}, Transient)],
    report(Client, await_agreement(Client, fun() -> describe_missing_bindings(Client, Lasting) end, ?LOOKS)).

-spec describe_missing_bindings(client(), [object()]) -> [unicode:chardata()].
describe_missing_bindings(Client, Bindings) ->
    Live = [warren_topology_layout:normalize_arguments(Binding)
            || Vhost <- lists:usort([Vhost || #{<<"vhost">> := Vhost} <- Bindings]),
               Binding <- warren_topology_http:read(Client, api_path(["bindings", Vhost]), [])],
    [Declared, Found] = [warren_topology_document:list_items(#{<<"bindings">> => All})
                         || All <- [Bindings, Live]],
    [io_lib:format("the binding of ~ts to exchange ~ts in vhost ~ts ~s", [To, From, Vhost, ?NOT_CREATED])
     || Item <- Declared -- Found, [Vhost, From, To] <- [warren_topology_document:path_parts(Item)]].

%% Fails if a declared queue or exchange is missing, or lacks a declared setting.
-spec check_document(client(), document()) -> ok.
check_document(Client, Document) ->
    Vhosts = lists:usort([Vhost || Section <- [<<"queues">>, <<"exchanges">>],
                                   #{<<"vhost">> := Vhost} <- section(Section, Document)]),
    Layouts = [build_declared_layout(Vhost, Document) || Vhost <- Vhosts],
    Compare = fun() -> [Text || #{vhost := Vhost} = Declared <- Layouts,
                                Text <- describe_differences(Declared, read_live_layout(Client, Vhost))]
              end,
    report(Client, await_agreement(Client, Compare, ?LOOKS)).

-spec await_agreement(client(), fun(() -> [Difference]), pos_integer()) -> [Difference].
await_agreement(Client, Compare, Looks) ->
    case Compare() of
        [_ | _] when Looks > 1 ->
            warren_topology_http:pause(Client),
            await_agreement(Client, Compare, Looks - 1);
        Differences -> Differences
    end.

%% Nothing may keep a new primary closed, so during a promotion or an outage a difference is only noted.
-spec report(client(), [unicode:chardata()]) -> ok.
report(_, []) -> ok;
report(Client, Differences) ->
    case warren_topology_promotion:is_urgent(Client) of
        true -> warren_topology_log:note("NOTE: ~ts", [summarize(Differences)]);
        false -> warren_topology_log:fail("~ts", [summarize(Differences)])
    end.

-spec summarize([unicode:chardata()]) -> unicode:chardata().
summarize(Differences) when length(Differences) > ?SHOWN ->
    [summarize(lists:sublist(Differences, ?SHOWN)),
     io_lib:format(" And ~b more such objects.", [length(Differences) - ?SHOWN])];
summarize(Differences) -> lists:join(" ", Differences).

-spec build_declared_layout(binary(), document()) -> layout().
build_declared_layout(Vhost, Document) ->
    Select = fun(Section) -> [One || #{<<"vhost">> := In} = One <- section(Section, Document), In =:= Vhost]
             end,
    Operators = [Value#{<<"name">> => Name}
                 || #{<<"component">> := <<"operator_policy">>, <<"name">> := Name, <<"value">> := Value}
                        <- Select(<<"parameters">>)],
    warren_topology_layout:build_layout(
      Vhost, #{"queues" => Select(<<"queues">>), "exchanges" => Select(<<"exchanges">>),
               "policies" => Select(<<"policies">>), "operator-policies" => Operators}).

%% Without statistics, which are seconds old, RabbitMQ reports the policies in the objects' records.
-spec read_live_layout(client(), binary()) -> layout().
read_live_layout(Client, Vhost) ->
    warren_topology_layout:build_layout(
      Vhost,
      #{Section => warren_topology_http:read(Client, [api_path([Section, Vhost]), Query], [])
        || {Section, Query} <- [{"queues", "?disable_stats=true"}, {"exchanges", "?disable_stats=true"},
                                {"policies", ""}, {"operator-policies", ""}]}).

%% Returns a text with the remedy for each declared object that lacks a declared setting. Pure.
-spec describe_differences(Declared :: layout(), Live :: layout()) -> [unicode:chardata()].
describe_differences(#{vhost := Vhost} = Declared, Live) ->
    [io_lib:format("~s ~ts in vhost ~ts ~ts", [Kind, Name, Vhost, Text])
     || Kind <- [exchange, queue], Name <- lists:sort(maps:keys(maps:get(Kind, Declared))),
        Text <- compare_object(Declared, Live, {Kind, Name})].

-spec compare_object(layout(), layout(), subject()) -> [unicode:chardata()].
compare_object(Declared, Live, {Kind, Name} = Subject) ->
    Object = maps:get(Name, maps:get(Kind, Declared)),
    Type = warren_topology_layout:read_type(Object),
    [{Policy, _}, {Operator, _}] = Applied =
        [find_applied(Live, Level, Subject, Type) || Level <- [user, operator]],
    {_, Keys} = find_promised(Declared, user, Subject, Type, Policy),
    {OwnOperator, Bounds} = find_promised(Declared, operator, Subject, Type, Operator),
    case maps:get(Kind, Live) of
        #{Name := Found} ->
            InEffect = read_definition(Found, Applied),
            %% Where both have a key, either value may win. And anybody's policy may stay below a bound.
            Expected = case Operator of
                           OwnOperator -> Keys;
                           _ -> maps:merge(Bounds, Keys)
                       end,
            Missing = #{Key => Value
                        || Key := Value <- Expected, is_read_by(Key, Kind),
                           not warren_topology_backlogs:is_preserved_limit(Policy, Key, Value, InEffect),
                           not lists:member(maps:get(Key, InEffect, none),
                                            [Value, maps:get(Key, Bounds, Value)])},
            case map_size(Missing) of
                0 -> [];
                _ -> [describe_missing(Missing, Declared, Policy, Operator)]
            end;
        #{} ->
            case is_transient(Object, maps:merge(Keys, Bounds)) of
                true -> [];
                false -> [?NOT_CREATED]
            end
    end.

%% RabbitMQ 4.0 reports a queue's policies only with its statistics.
-spec find_applied(layout(), warren_topology_layout:level(), subject(), binary()) -> applied().
find_applied(Live, Level, {Kind, Name} = Subject, Type) ->
    Field = case Level of user -> <<"policy">>; operator -> <<"operator_policy">> end,
    Policies = case maps:get(Kind, Live) of
                   #{Name := #{Field := Reported}} ->
                       [One || #{<<"name">> := Its} = One <- maps:get(Level, Live), Its =:= Reported];
                   #{} -> warren_topology_layout:list_winners(Live, Level, Subject, Type)
               end,
    take_first(Policies).

%% A queue's own policy is promised even if RabbitMQ skips it. Of several of one priority, any may apply.
-spec find_promised(layout(), warren_topology_layout:level(), subject(), binary(), binary() | none) ->
          applied().
find_promised(Declared, Level, {Kind, Name} = Subject, Type, Applied) ->
    Named = fun(Wanted, Policies) -> [One || #{<<"name">> := Its} = One <- Policies, Its =:= Wanted] end,
    Winners = [One || One <- warren_topology_layout:list_winners(Declared, Level, Subject, Type),
                      maps:get(<<"priority">>, One) =/= ?DEFAULT_PRIORITY],
    take_first(Named(warren_topology_layout:own_policy_name(Kind, Name), maps:get(Level, Declared))
               ++ Named(Applied, Winners) ++ Winners).

-spec take_first([object()]) -> applied().
take_first([#{<<"name">> := Name, <<"definition">> := #{} = Keys} | _]) -> {Name, Keys};
take_first(_) -> {none, #{}}.

-spec read_definition(object(), [applied()]) -> object().
read_definition(#{<<"effective_policy_definition">> := #{} = Keys}, _) -> Keys;
read_definition(_, [{_, Keys}, {_, Bounds}]) -> maps:merge(Keys, Bounds).

-spec is_read_by(binary(), warren_topology_layout:kind()) -> boolean().
is_read_by(<<"federation-", _/binary>>, _) -> true;
is_read_by(Key, Kind) -> (Key =:= <<"alternate-exchange">>) =:= (Kind =:= exchange).

%% Says whether RabbitMQ may have deleted the object by itself.
-spec is_transient(object(), Keys :: object()) -> boolean().
is_transient(#{<<"arguments">> := Arguments} = Object, Keys) ->
    maps:get(<<"auto_delete">>, Object, false) orelse is_map_key(<<"x-expires">>, Arguments)
        orelse is_map_key(<<"expires">>, Keys).

-spec describe_missing(object(), layout(), binary() | none, binary() | none) -> unicode:chardata().
describe_missing(Missing, #{vhost := Vhost} = Declared, Policy, Operator) ->
    Quote = fun warren_topology_log:shell_quote/1,
    Commands = [["rabbitmqctl --vhost ", Quote(Vhost), Command, Quote(Name)]
                || {Level, Name, Command} <- [{user, Policy, " clear_policy "},
                                              {operator, Operator, " clear_operator_policy "}],
                   Name =/= none,
                   not lists:member(Name, [Its || #{<<"name">> := Its} <- maps:get(Level, Declared)])],
    ["is declared with ", json:encode(Missing), ", which is not in effect: "
     | case Commands of
           [] -> "RabbitMQ skips a policy with a key of another queue type. Write apply_to for each "
                 "policy that matches, and run up again.";
           _ -> ["a policy that is not declared applies. Declare that policy, or delete it (",
                 lists:join("; ", Commands), "), and run up again."]
       end].
