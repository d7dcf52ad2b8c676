%% Ends STOMP connections without an ERROR frame, which some clients take for final.
%%
%% In RabbitMQ 4.3, a client's reader is linked to an AMQP connection inside the broker, which is the tracked
%% one. The reader sends the frame when that connection ends, so the reader is told to end first. In 4.4 the
%% reader itself is tracked, and sends a frame only for an error of its own.
-module(warren_replication_stomp).

-export([close_connection/2, stop_reader/2]).

%% Positions in #tracked_connection{}.
-define(ID, 2).
-define(PID, 6).
-define(PROTOCOL, 7).

%% Closes a tracked connection of any protocol, on any broker of the region.
-spec close_connection(Tracked :: tuple(), Reason :: string()) -> ok.
close_connection(Tracked, Reason) ->
    stop_reader(Tracked, Reason),
    rabbit_connection_tracking:close_connections([Tracked], Reason, 0).

%% Does nothing to a connection of another protocol, and does not wait for the reader.
-spec stop_reader(Tracked :: tuple() | not_found, Reason :: string()) -> ok.
stop_reader(Tracked, _)
  when element(1, element(?PROTOCOL, Tracked)) =:= 'STOMP', element(?PID, Tracked) =:= self() ->
    %% It would catch an exception. Without its last event, RabbitMQ would count the connection for ever.
    rabbit_connection_tracking:unregister_tracked(element(?ID, Tracked)),
    _ = process_flag(trap_exit, false),
    true = exit(self(), shutdown),
    ok;
stop_reader(Tracked, Reason) when element(1, element(?PROTOCOL, Tracked)) =:= 'STOMP' ->
    Connection = element(?PID, Tracked),
    case erpc:call(node(Connection), erlang, process_info, [Connection, links]) of
        {links, Linked} ->
            lists:foreach(fun(Reader) -> gen_server:cast(Reader, {close_connection, Reason}) end,
                          lists:filter(fun is_reader/1, Linked));
        undefined -> ok
    end;
stop_reader(_, _) -> ok.

-spec is_reader(pid() | port()) -> boolean().
is_reader(Linked) ->
    is_pid(Linked) andalso rabbit_stomp_reader
        =:= element(1, erpc:call(node(Linked), proc_lib, translate_initial_call, [Linked])).
