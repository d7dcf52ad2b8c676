-module(warren_replication_adoption_tests).

-include_lib("eunit/include/eunit.hrl").

the_queue_has_the_name_that_rabbitmq_gives_it_test() ->
    Link = #{vhost => <<"shop">>, exchange => <<"prices">>, upstream_vhost => <<"shop">>,
             upstream_exchange => <<"prices">>},
    ?assertEqual([<<"federation: prices -> east">>, <<"federation: list -> east:prices">>,
                  <<"federation: prices -> east:shop:prices">>],
                 [warren_replication_adoption:name_queue(One, <<"east">>)
                  || One <- [Link, Link#{upstream_exchange := <<"list">>},
                             Link#{upstream_vhost := <<"/">>}]]).
