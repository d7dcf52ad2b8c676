%% The client of benchmarks/converted.py. Python would be slower than a classic queue.
%%
%% For a line "WORKLOAD KIND MILLISECONDS" it prints how many operations it has finished, and in how many
%% milliseconds. The kind `both` alternates between a converted queue and a quorum queue after each operation,
%% and prints the microseconds of either.
-module(converted_client).
-mode(compile).

-export([main/1]).

-include_lib("amqp_client/include/amqp_client.hrl").

-define(WINDOW, 500).
%% Spring and Celery send the priority 0, which is more work for the plugin than none.
-define(MESSAGE, #amqp_msg{props = #'P_basic'{delivery_mode = 2, priority = 0}, payload = <<0:8192>>}).

main([Port]) ->
    {ok, _} = application:ensure_all_started(amqp_client),
    {ok, Connection} = amqp_connection:start(#amqp_params_network{port = list_to_integer(Port)}),
    serve(Connection).

serve(Connection) ->
    {ok, [Workload, Kind, Length]} = io:fread("", "~a ~a ~d"),
    {ok, Channel} = amqp_connection:open_channel(Connection),
    amqp_channel:call(Channel, #'confirm.select'{}),
    Declares = [#'queue.declare'{queue = atom_to_binary(One), durable = true,
                                 arguments = list_arguments(Workload, One)}
                || One <- case Kind of both -> [converted, quorum]; _ -> [Kind] end],
    [amqp_channel:call(Channel, Declare) || Declare <- Declares],
    Start = now_ms(),
    Figures = case [{Connection, Channel, Declare} || Declare <- Declares] of
                  [Client] -> Count = run(Workload, Client, Start + Length), [Count, now_ms() - Start];
                  Clients -> alternate(Workload, Clients, Start + Length)
              end,
    [amqp_channel:call(Channel, #'queue.delete'{queue = Name}) || #'queue.declare'{queue = Name} <- Declares],
    amqp_channel:close(Channel),
    io:format("done ~b ~b~n", Figures),
    serve(Connection).

alternate(Workload, Clients, Until) ->
    Times = [element(1, timer:tc(fun() -> run(Workload, Client, now_ms()) end)) || Client <- Clients],
    case now_ms() < Until of
        true -> lists:zipwith(fun erlang:'+'/2, Times, alternate(Workload, Clients, Until));
        false -> Times
    end.

list_arguments(Workload, Kind) ->
    [{<<"x-expires">>, long, 60_000} || Workload =:= declare]
        ++ [{<<"x-queue-type">>, longstr, atom_to_binary(Kind)} || Kind =/= converted].

run(consume, {Connection, Channel, #'queue.declare'{queue = Name}}, Until) ->
    {ok, Consumer} = amqp_connection:open_channel(Connection),
    amqp_channel:call(Consumer, #'basic.qos'{prefetch_count = ?WINDOW}),
    #'basic.consume_ok'{} = amqp_channel:subscribe(Consumer, #'basic.consume'{queue = Name}, self()),
    Count = repeat(fun() ->
                           [publish(Channel, Name) || _ <- lists:seq(1, ?WINDOW)],
                           [acknowledge(Consumer) || _ <- lists:seq(1, ?WINDOW)],
                           true = amqp_channel:wait_for_confirms(Channel)
                   end, Until),
    amqp_channel:close(Consumer),
    Count * ?WINDOW;
run(declare, {_, Channel, #'queue.declare'{queue = Name} = Declare}, Until) ->
    repeat(fun() ->
                   amqp_channel:call(Channel, Declare),
                   publish(Channel, Name),
                   true = amqp_channel:wait_for_confirms(Channel)
           end, Until);
run(delete, {_, Channel, #'queue.declare'{queue = Name} = Declare}, Until) ->
    repeat(fun() ->
                   amqp_channel:call(Channel, #'queue.delete'{queue = Name}),
                   amqp_channel:call(Channel, Declare)
           end, Until).

repeat(Operation, Until) ->
    Operation(),
    case now_ms() < Until of
        true -> 1 + repeat(Operation, Until);
        false -> 1
    end.

publish(Channel, Name) -> amqp_channel:cast(Channel, #'basic.publish'{routing_key = Name}, ?MESSAGE).

acknowledge(Channel) ->
    receive
        {#'basic.deliver'{delivery_tag = Tag}, _} ->
            amqp_channel:cast(Channel, #'basic.ack'{delivery_tag = Tag})
    end.

now_ms() -> erlang:monotonic_time(millisecond).
