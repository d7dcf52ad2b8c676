%% Fetches the retained messages that another broker has and this one lacks, for as long as both are connected.
%%
%% It also fetches what that broker has from third ones, so a message outlives the broker that got it once any
%% other has it.
-module(warren_broker_retained_peer).

-export([start_link/1]).

-type cursor() :: warren_broker_retained_table:cursor().

-define(SERVER, warren_broker_retained_server).
-define(PAGE_BYTES, 1_048_576).
%% Milliseconds between two fetches, at least and at most. A topic's changes in between travel as one.
-define(PAUSE, 10).
-define(INTERVAL, 50).

%% The process exits when the other broker stops or is gone.
-spec start_link(node()) -> pid().
start_link(Node) ->
    spawn_link(fun() ->
                       true = monitor_node(Node, true),
                       try connect(Node, call(node(), {open_cursor, now}))
                       catch error:{erpc, noconnection} -> exit(nodedown)
                       end
               end).

%% Own: after the writes of this broker's clients that a broker without the server has got.
-spec connect(node(), Own :: cursor()) -> no_return().
connect(Node, Own) ->
    Began = erlang:monotonic_time(millisecond),
    case erpc:call(Node, erlang, whereis, [?SERVER]) of
        undefined ->
            #{rows := Rows, cursor := Next} =
                call(node(), {read_page, Own, #{bytes => ?PAGE_BYTES, only => client, notify => [self()]}}),
            warren_broker_retained_files:overwrite(Node, Rows),
            gen_server:cast(?SERVER, {heard, Node, Began}),
            await_change(Node),
            connect(Node, Next);
        _ -> fetch(Node, call(Node, {open_cursor, call(node(), digests)}))
    end.

-spec fetch(node(), cursor()) -> no_return().
fetch(Node, Cursor) ->
    Began = erlang:monotonic_time(millisecond),
    case call(Node, {read_page, Cursor, #{bytes => ?PAGE_BYTES, except => node(), notify => [self()]}}) of
        stale -> exit(restarted);
        #{rows := Rows, cursor := Next, read := Read, last := Last} ->
            _ = Rows =:= [] orelse call(node(), {store, Rows, Node}),
            gen_server:cast(?SERVER, {heard, Node, if Read =:= Last -> Began; true -> none end}),
            _ = Read < Last orelse await_change(Node),
            fetch(Node, Next)
    end.

-spec await_change(node()) -> ok.
await_change(Node) ->
    timer:sleep(?PAUSE),
    receive
        {nodedown, Node} -> exit(nodedown);
        changed -> flush_changes()
    after ?INTERVAL - ?PAUSE -> ok
    end.

-spec flush_changes() -> ok.
flush_changes() -> receive changed -> flush_changes() after 0 -> ok end.

-spec call(node(), term()) -> term().
call(Node, Request) -> gen_server:call({?SERVER, Node}, Request, infinity).
