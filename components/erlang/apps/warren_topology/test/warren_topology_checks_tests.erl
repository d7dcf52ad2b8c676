-module(warren_topology_checks_tests).

-include_lib("eunit/include/eunit.hrl").

document(Arguments, Type) ->
    #{<<"queues">> => [#{<<"vhost">> => <<"shop">>, <<"name">> => <<"q">>, <<"durable">> => true,
                         <<"auto_delete">> => false, <<"arguments">> => Arguments}],
      <<"exchanges">> => [#{<<"vhost">> => <<"shop">>, <<"name">> => <<"x">>, <<"type">> => Type,
                            <<"durable">> => true, <<"auto_delete">> => false,
                            <<"internal">> => false, <<"arguments">> => #{}}]}.

check(Queue, Exchange, Document) ->
    {Client, _} = warren_topology_fake:client(#{{get, "/api/queues/shop/q"} => Queue,
                                                {get, "/api/exchanges/shop/x"} => Exchange}),
    warren_topology_checks:check_immutable(Client, Document).

-define(QUORUM, #{<<"x-queue-type">> => <<"quorum">>}).
-define(NOT_THERE, {404, <<>>}).

matching_objects_pass_test_() ->
    Queue = {200, <<"{\"arguments\":{\"x-queue-type\":\"quorum\"},\"messages\":3}">>},
    Exchange = {200, <<"{\"type\":\"topic\",\"durable\":true,\"internal\":false,\"arguments\":[],"
                       "\"policy\":\"p\"}">>},
    Document = document(?QUORUM, <<"topic">>),
    [?_assertEqual(ok, check(Queue, Exchange, Document)),
     ?_assertEqual(ok, check(?NOT_THERE, ?NOT_THERE, Document)),
     ?_assertEqual(ok, check({200, <<"{\"arguments\":[]}">>}, ?NOT_THERE,
                             document(#{}, <<"topic">>)))].

arguments_that_a_conversion_adds_pass_test_() ->
    Converted = maps:put(<<"x-warren-converted">>, true, ?QUORUM),
    Check = fun(Limit, Wanted) ->
                    Live = json:encode(#{arguments => Converted#{<<"x-delivery-limit">> => Limit}}),
                    check({200, iolist_to_binary(Live)}, ?NOT_THERE, document(Wanted, <<"topic">>))
            end,
    [?_assertEqual(ok, Check(-1, ?QUORUM)),
     ?_assertEqual(ok, Check(-1, Converted)),
     ?_assertThrow({failed, _}, Check(5, Converted)),
     ?_assertThrow({failed, _}, Check(-1, Converted#{<<"x-warren-max-priority">> => 5}))].

queue_with_other_arguments_is_refused_test_() ->
    Document = document(?QUORUM, <<"topic">>),
    [?_assertThrow({failed, <<"queue q in vhost shop exists with arguments ", _/binary>>},
                   check({200, Body}, ?NOT_THERE, Document))
     || Body <- [<<"{\"arguments\":{\"x-queue-type\":\"classic\"}}">>, <<"{\"arguments\":[]}">>,
                 <<"{\"arguments\":{\"x-queue-type\":\"quorum\",\"x-max-length\":1}}">>]].

%% `up` goes on: roles have to change whatever an object was made as.
other_durability_only_warns_test_() ->
    Queue = {200, <<"{\"arguments\":{\"x-queue-type\":\"classic\"},\"auto_delete\":true,\"durable\":true}">>},
    Exchange = {200, <<"{\"type\":\"topic\",\"durable\":true,\"internal\":false,\"arguments\":[],"
                       "\"auto_delete\":true}">>},
    Document = document(#{<<"x-queue-type">> => <<"classic">>}, <<"topic">>),
    Asked = "NOTE: queue q in vhost shop has auto_delete: true, and false is declared",
    [?_assertEqual(ok, check(Queue, Exchange, Document)),
     {"what is told", fun() ->
                              ok = check(Queue, ?NOT_THERE, Document),
                              ?assertNotEqual(nomatch, string:find(?capturedOutput, Asked))
                      end}].

exchange_with_other_properties_is_refused_test_() ->
    Document = document(?QUORUM, <<"topic">>),
    [?_assertThrow({failed, <<"exchange x in vhost shop exists as ", _/binary>>},
                   check(?NOT_THERE, {200, Body}, Document))
     || Body <- [<<"{\"type\":\"fanout\",\"durable\":true,\"internal\":false,\"arguments\":{}}">>,
                 <<"{\"type\":\"topic\",\"durable\":true,\"internal\":true,\"arguments\":{}}">>,
                 <<"{\"type\":\"topic\",\"durable\":true,\"internal\":false,"
                   "\"arguments\":{\"alternate-exchange\":\"y\"}}">>]].

failed_read_fails_the_check_test() ->
    ?assertThrow({failed, _}, check({400, <<"no">>}, ?NOT_THERE, document(?QUORUM, <<"topic">>))).

objects_missing_after_the_import_are_named_test() ->
    {Client, _} = warren_topology_fake:client(#{{get, "/api/users/a"} => {200, <<"{}">>}}),
    Users = #{<<"users">> => [#{<<"name">> => <<"a">>}, #{<<"name">> => <<"b">>}]},
    ?assertThrow({failed, <<"declared but not there after the import: /api/users/b">>},
                 warren_topology_checks:check_imported(Client, Users)).
