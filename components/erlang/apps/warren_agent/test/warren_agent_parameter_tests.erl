-module(warren_agent_parameter_tests).

-include_lib("eunit/include/eunit.hrl").

a_value_that_has_changed_is_not_replaced_test() ->
    Broker =
        warren_agent_fake:broker(
          #{{rabbit_db_rtparams, khepri_global_rp_path} => path, {rabbit_khepri, get_store_id} => store,
            {khepri, create} => {error, exists},
            {khepri, compare_and_swap} => fun([_, _, {_, _, stored}, _]) -> ok; (_) -> {error, differs} end}),
    ?assertEqual([ok, error, error],
                 [case warren_agent_parameter:swap(Broker, name, Old, new) of
                      ok -> ok;
                      {error, _} -> error
                  end || Old <- [stored, other, not_found]]).
