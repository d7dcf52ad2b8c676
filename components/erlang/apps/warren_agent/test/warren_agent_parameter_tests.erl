-module(warren_agent_parameter_tests).

-include_lib("eunit/include/eunit.hrl").

a_value_that_has_changed_is_not_replaced_test() ->
    Broker =
        warren_agent_fake:broker(
          #{parameters => fun(Name) -> {runtime_parameters, Name, stored} end,
            {khepri, create} => {error, exists},
            {khepri, compare_and_swap} => fun([_, _, {_, _, stored}, _]) -> ok; (_) -> {error, differs} end}),
    ?assertEqual([ok, error, error],
                 [case warren_agent_parameter:swap(Broker, name, Old, new) of
                      ok -> ok;
                      {error, _} -> error
                  end || Old <- [stored, other, not_found]]).

%% A broker of 4.4, whose feature flag may have gone off again after a failure.
broker_with(Values) ->
    Records = #{Key => {runtime_parameters, Key, Value} || Key := Value <- Values},
    warren_agent_fake:broker(
      #{{rabbit_db_rtparams, khepri_global_rp_path} => fun([Key]) -> Key end,
        {rabbit_feature_flags, get_stability} => stable, {rabbit_khepri, get_store_id} => store,
        {rabbit_runtime_parameters, value_global} => fun([Key]) -> maps:get(Key, Values, not_found) end,
        {rabbit_khepri, get_many} => fun([{if_any, Keys}, _]) -> {ok, maps:with(Keys, Records)} end,
        {khepri, compare_and_swap} => fun([_, Key, Old, {_, Key, _}]) when Old =:= map_get(Key, Records) -> ok
                                      end}).

a_parameter_is_found_and_replaced_under_either_key_test_() ->
    [?_assertEqual([{ok, old}, {ok, old}, ok],
                   [warren_agent_parameter:read(Broker, name),
                    warren_agent_parameter:read_latest(Broker, name),
                    warren_agent_parameter:swap(Broker, name, old, new)])
     || Key <- [name, <<"name">>], Broker <- [broker_with(#{Key => old})]].
