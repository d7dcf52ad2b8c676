%% What a queue needs while it is kept: its policies, and all that its dead letters pass. Pure.
%%
%% RabbitMQ drops a dead letter whose exchange is missing or does not route it.
-module(warren_topology_needs).

-export([list_dependencies/3, is_topic_match/2]).

-type item() :: warren_topology_document:item().
-type layout() :: warren_topology_layout:layout().
%% A queue; or an exchange, with the routing key of the dead letters: any, if their queue sets none.
-type step() :: {queue, binary()} | {exchange, binary(), binary() | any}.

%% Returns all that a queue needs. Declared: names of the queues that stay; the stack has what they need.
-spec list_dependencies(layout(), binary(), #{binary() => true}) -> [item()].
list_dependencies(#{vhost := Vhost} = Layout, Name, Declared) ->
    Items = follow_steps(Layout, [{queue, Name}], #{{queue, Queue} => [] || Queue := _ <- Declared}),
    lists:usort(Items) -- [warren_topology_document:build_item(<<"queues">>, Vhost, Name)].

-spec follow_steps(layout(), [step()], #{step() => [item()]}) -> [item()].
follow_steps(_, [], Seen) -> lists:append(maps:values(Seen));
follow_steps(Layout, [Step | Rest], Seen) when is_map_key(Step, Seen) -> follow_steps(Layout, Rest, Seen);
follow_steps(Layout, [Step | Rest], Seen) ->
    {Items, Next} = visit(Layout, Step),
    follow_steps(Layout, Next ++ Rest, Seen#{Step => Items}).

-spec visit(layout(), step()) -> {[item()], [step()]}.
visit(#{vhost := Vhost} = Layout, {queue, Name} = Queue) ->
    Key = effective_setting(Layout, Queue, <<"x-dead-letter-routing-key">>, <<"dead-letter-routing-key">>,
                            any),
    {[warren_topology_document:build_item(<<"queues">>, Vhost, Name) | own_policies(Layout, Queue)],
     case effective_setting(Layout, Queue, <<"x-dead-letter-exchange">>, <<"dead-letter-exchange">>, none) of
         none -> [];
         Exchange -> [{exchange, Exchange, Key}]
     end};
visit(_, {exchange, <<>>, any}) -> {[], []};
visit(_, {exchange, <<>>, Key}) -> {[], [{queue, Key}]};
visit(#{vhost := Vhost, exchange := Exchanges, bindings := Bindings} = Layout, {exchange, Name, Key}) ->
    Type = maps:get(<<"type">>, maps:get(Name, Exchanges, #{}), none),
    Passed = [Binding || #{<<"destination">> := To, <<"routing_key">> := Bound} = Binding
                             <- maps:get(Name, Bindings, []),
                         %% The outbound queue of a link that is gone would only fill.
                         string:prefix(To, "warren.") =:= nomatch
                             orelse string:prefix(To, "warren.leftovers") =/= nomatch,
                         can_route(Type, Bound, Key)],
    Alternate = effective_setting(Layout, {exchange, Name}, <<"alternate-exchange">>,
                                  <<"alternate-exchange">>, none),
    {[warren_topology_document:build_item(<<"exchanges">>, Vhost, Name)
      | own_policies(Layout, {exchange, Name})]
     ++ warren_topology_document:list_items(#{<<"bindings">> => Passed}),
     case Alternate of none -> []; _ -> [{exchange, Alternate, Key}] end
     ++ [case Kind of <<"queue">> -> {queue, To}; _ -> {exchange, To, Key} end
         || #{<<"destination">> := To, <<"destination_type">> := Kind} <- Passed]}.

%% An argument counts before a policy's key.
-spec effective_setting(layout(), {warren_topology_layout:kind(), binary()}, binary(), binary(), Default) ->
          binary() | Default.
effective_setting(Layout, {Kind, Name} = Object, Argument, Key, Default) ->
    case {maps:get(Kind, Layout), warren_topology_layout:effective_definition(Layout, user, Object)} of
        {#{Name := #{<<"arguments">> := #{Argument := Value}}}, _} when is_binary(Value) -> Value;
        {#{Name := _}, #{Key := Value}} when is_binary(Value) -> Value;
        _ -> Default
    end.

%% Returns the object's own policies, which warren_topology_own_policies has made of those in force.
-spec own_policies(layout(), {warren_topology_layout:kind(), binary()}) -> [item()].
own_policies(#{vhost := Vhost} = Layout, {Kind, Name} = Object) ->
    [warren_topology_document:policy_item(Level, Vhost, warren_topology_layout:own_policy_name(Kind, Name))
     || Level <- [user, operator],
        warren_topology_layout:effective_definition(Layout, Level, Object) =/= #{}].

-spec can_route(term(), binary(), binary() | any) -> boolean().
can_route(_, _, any) -> true;
can_route(<<"direct">>, Bound, Key) -> Bound =:= Key;
can_route(<<"topic">>, Bound, Key) -> is_topic_match(Bound, Key);
can_route(_, _, _) -> true.

%% Whether a topic exchange routes a key by a binding.
-spec is_topic_match(binary(), binary()) -> boolean().
is_topic_match(Bound, Key) -> has_words(split_words(Bound), split_words(Key)).

-spec split_words(binary()) -> [binary()].
split_words(<<>>) -> [];
split_words(Key) -> binary:split(Key, <<".">>, [global]).

-spec has_words([binary()], [binary()]) -> boolean().
has_words([<<"#">> | Pattern] = Whole, Words) ->
    has_words(Pattern, Words) orelse (Words =/= [] andalso has_words(Whole, tl(Words)));
has_words([Wanted | Pattern], [Word | Words]) when Wanted =:= <<"*">>; Wanted =:= Word ->
    has_words(Pattern, Words);
has_words(Pattern, Words) -> {Pattern, Words} =:= {[], []}.
