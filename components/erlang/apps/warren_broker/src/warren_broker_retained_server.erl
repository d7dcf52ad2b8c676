%% Owns this broker's copy of the retained messages, and gives each of its clients' writes a version.
%%
%% It never waits for another broker. A process for each of them fetches its changes
%% (warren_broker_retained_peer). Other brokers and the replication's plugin send the requests of
%% handle_call/3, so keep their forms.
-module(warren_broker_retained_server).

-behaviour(gen_server).

-export([start_link/0, write/2, read/1, clear_vhost/1, is_time_to_log/1]).
-export([init/1, handle_continue/2, handle_call/3, handle_cast/2, handle_info/2, terminate/2,
         format_status/1]).

-type key() :: warren_broker_retained_table:key().
-type value() :: warren_broker_retained_table:value().
%% Whether this region serves applications, and the last epoch at which it did.
-type standing() :: {serving | closed, non_neg_integer()}.

%% process: fetches from it. heard: when it last answered. complete: until when this copy has its changes.
-record(peer, {process :: pid(), heard :: integer(), complete :: integer()}).
%% waiting: the readers that are told of the next change. parameters: from which the standing was made.
%% Times are monotonic, in milliseconds.
-record(state, {table :: warren_broker_retained_table:table(), peers = #{} :: #{node() => #peer{}},
                waiting = #{} :: #{pid() => []}, standing = {closed, 0} :: standing(),
                parameters = none :: none | list(), ticks = 0 :: non_neg_integer()}).

-define(TABLE, warren_broker_retained_table).
%% Milliseconds. A subscriber waits 30 s for its retainer, and one retainer serves all of a vhost's.
-define(TIMEOUT, 20_000).
-define(PEER_TIMEOUT, 500).
-define(SILENT_AFTER, 1000).
-define(INTERVAL, 1000).
-define(LOG_EVERY, 60_000).
-define(TICKS_PER_SWEEP, 5).
-define(LONG_AGO, -(1 bsl 58)).
%% A vhost's limits in releases of RabbitMQ that have none; those of 4.3.6.
-define(MAX_COUNT, 100_000).
-define(MAX_BYTES, 1_073_741_824).
-define(REFUSED, warren_mqtt_retained_refused_total).

-spec start_link() -> gen_server:start_ret().
start_link() -> gen_server:start_link({local, ?MODULE}, ?MODULE, [], []).

-spec write(key(), value()) -> ok.
write(Key, Value) -> gen_server:call(?MODULE, {write, Key, Value}, ?TIMEOUT).

-spec clear_vhost(binary()) -> ok.
clear_vhost(Vhost) -> gen_server:cast(?MODULE, {clear_vhost, Vhost}).

%% It also asks the brokers that have answered lately: a value may be on its way here, or this
%% broker may just have started. A subscriber that got the one before would keep it until the next publish.
-spec read(key()) -> value().
read(Key) ->
    {{Version, _} = Own, Heard} = gen_server:call(?MODULE, {read, Key}, ?TIMEOUT),
    {Replies, _} = gen_server:multi_call(Heard, ?MODULE, {read_newer, Key, Version}, ?PEER_TIMEOUT),
    element(2, lists:max([Own | [Newer || {_, {_, _} = Newer} <- Replies]])).

%% Says yes once a minute to each process.
-spec is_time_to_log(term()) -> boolean().
is_time_to_log(Subject) ->
    Now = now_ms(),
    case get({?MODULE, Subject}) of
        Last when is_integer(Last), Now - Last < ?LOG_EVERY -> false;
        _ ->
            put({?MODULE, Subject}, Now),
            true
    end.

%% The files are opened later, since a failure here would end the broker's start.
-spec init([]) -> {ok, closed, {continue, open}}.
init([]) ->
    _ = process_flag(trap_exit, true),
    ok = net_kernel:monitor_nodes(true),
    {ok, closed, {continue, open}}.

-spec handle_continue(open, closed) -> {noreply, #state{}}.
handle_continue(open, closed) ->
    handle_info(tick, #state{table = ?TABLE:open(filename:join(rabbit:data_dir(), "warren_retained"))}).

-spec handle_call(term(), gen_server:from(), #state{}) -> {reply, term(), #state{}}.
handle_call({write, {Vhost, _} = Key, Value}, _, #state{table = Table} = State) ->
    Limits = {application:get_env(rabbitmq_mqtt, retained_message_store_max_messages, ?MAX_COUNT),
              application:get_env(rabbitmq_mqtt, retained_message_store_max_size_bytes, ?MAX_BYTES)},
    case ?TABLE:fits(Key, Value, Limits, Table) of
        true -> {reply, ok, write_row(Key, Value, refresh_standing(State))};
        false -> {reply, report_refusal(Vhost, Limits), State}
    end;
handle_call({read, Key}, _, #state{table = Table, peers = Peers} = State) ->
    Since = now_ms() - ?SILENT_AFTER,
    Heard = [Node || {Node, #peer{heard = Time}} <- maps:to_list(Peers), Time > Since],
    {reply, {?TABLE:read(Key, Table), Heard}, State};
handle_call({read_newer, Key, Version}, _, #state{table = Table} = State) ->
    {reply, ?TABLE:find_version(Key, Table) > Version andalso ?TABLE:read(Key, Table), State};
handle_call(digests, _, #state{table = Table} = State) -> {reply, ?TABLE:get_digests(Table), State};
handle_call({open_cursor, Digests}, _, #state{table = Table} = State) ->
    {reply, ?TABLE:open_cursor(Digests, Table), State};
%% A page has `complete`: until when this copy has the changes of all brokers that are connected.
handle_call({read_page, Cursor, #{bytes := Bytes} = Options}, _, #state{table = Table} = State) ->
    IsWanted = case Options of
                   #{only := Only} -> fun(Origin) -> Origin =:= Only end;
                   #{except := Except} -> fun(Origin) -> Origin =/= Except end
               end,
    Complete = lists:min([now_ms() | [Time || #peer{complete = Time} <- maps:values(State#state.peers)]]),
    Waiting = maps:merge(State#state.waiting, maps:from_keys(maps:get(notify, Options, []), [])),
    case ?TABLE:read_page(Cursor, IsWanted, Bytes, Table) of
        stale -> {reply, stale, State};
        Page -> {reply, Page#{complete => Complete}, State#state{waiting = Waiting}}
    end;
handle_call({store, Rows, Origin}, _, State) -> {reply, ok, store_rows(Rows, Origin, State)};
handle_call(sync, _, #state{table = Table} = State) -> {reply, ?TABLE:sync(Table), State};
handle_call(standing, _, Before) ->
    State = refresh_standing(Before),
    {reply, State#state.standing, State}.

%% A closed region deletes a vhost only to follow the primary, which has cleared it.
-spec handle_cast(term(), #state{}) -> {noreply, #state{}}.
handle_cast({clear_vhost, Vhost}, Before) ->
    #state{table = Table, standing = {Status, _}} = State = refresh_standing(Before),
    case Status =:= serving andalso ?TABLE:has_vhost(Vhost, Table) of
        true -> {noreply, write_row({Vhost, all}, cleared, State)};
        false -> {noreply, State}
    end;
handle_cast({heard, Node, Until}, #state{peers = Peers} = State) ->
    case Peers of
        #{Node := #peer{complete = Before} = Peer} ->
            Complete = if Until =:= none -> Before; true -> Until end,
            {noreply, State#state{peers = Peers#{Node := Peer#peer{heard = now_ms(), complete = Complete}}}};
        _ -> {noreply, State}
    end.

-spec handle_info(term(), #state{}) -> {noreply, #state{}}.
handle_info(tick, #state{table = Table, ticks = Ticks} = State) ->
    _ = erlang:send_after(?INTERVAL, self(), tick),
    Swept = case Ticks rem ?TICKS_PER_SWEEP of 0 -> ?TABLE:sweep(Table); _ -> Table end,
    ok = ?TABLE:sync(Swept),
    count_refusals(0),
    {noreply, start_peers(refresh_standing(State#state{table = Swept, ticks = Ticks + 1}))};
handle_info({nodeup, _}, State) -> {noreply, start_peers(State)};
handle_info({'EXIT', Process, _}, #state{peers = Peers} = State) ->
    %% The next tick starts another process, unless the broker is gone.
    Others = maps:filter(fun(_, Peer) -> Peer#peer.process =/= Process end, Peers),
    {noreply, State#state{peers = Others}};
handle_info(_, State) -> {noreply, State}.

-spec terminate(term(), closed | #state{}) -> ok.
terminate(_, #state{table = Table}) -> ?TABLE:close(Table);
terminate(_, closed) -> ok.

%% A crash report would show messages.
-spec format_status(gen_server:format_status()) -> gen_server:format_status().
format_status(Status) ->
    maps:merge(Status, maps:with(maps:keys(Status), #{state => hidden, message => hidden})).

-spec start_peers(#state{}) -> #state{}.
start_peers(#state{peers = Peers} = State) ->
    New = [{Node, #peer{process = warren_broker_retained_peer:start_link(Node), heard = now_ms(),
                        complete = ?LONG_AGO}}
           || Node <- nodes(), not is_map_key(Node, Peers)],
    State#state{peers = maps:merge(Peers, maps:from_list(New))}.

%% In a region that serves, a write replaces what the broker has, whatever the clocks say. A closed region
%% keeps its old epoch. For example, east returns after a failover, and closes a device's dead connection: the
%% will "offline" must not replace the "online" that the device has since published in west.
-spec write_row(key(), value(), #state{}) -> #state{}.
write_row(Key, Value, #state{table = Table, standing = {Status, Epoch}} = State) ->
    Now = os:system_time(microsecond),
    {Rank, Time} = case ?TABLE:find_version(Key, Table) of
                       {Theirs, Before, _} when Theirs =:= Epoch; Theirs > Epoch, Status =:= serving ->
                           {Theirs, max(Now, Before + 1)};
                       _ -> {Epoch, Now}
                   end,
    store_rows([{Key, {Rank, Time, erlang:phash2(node())}, Value}], client, State).

-spec store_rows([warren_broker_retained_table:row()], warren_broker_retained_table:origin(), #state{}) ->
          #state{}.
store_rows(Rows, Origin, #state{table = Table, waiting = Waiting} = State) ->
    _ = [erlang:send(Reader, changed, [noconnect, nosuspend]) || Reader <- maps:keys(Waiting)],
    State#state{table = lists:foldl(fun(Row, Before) -> ?TABLE:store(Row, Origin, Before) end, Table, Rows),
                waiting = #{}}.

-spec refresh_standing(#state{}) -> #state{}.
refresh_standing(#state{parameters = Known, standing = {_, Served}} = State) ->
    case [erpc:call(node(), warren_replication_series, read_global, [Name])
          || erlang:module_loaded(warren_replication_series), Name <- [warren_role, warren_replication]] of
        Known -> State;
        Parameters ->
            Standing = case find_serving_epoch() of none -> {closed, Served}; Epoch -> {serving, Epoch} end,
            State#state{parameters = Parameters, standing = Standing}
    end.

%% Only a cluster with a standby has the plugin.
-spec find_serving_epoch() -> none | non_neg_integer().
find_serving_epoch() ->
    try erpc:call(node(), warren_replication_retained, find_serving_epoch, [])
    catch error:{exception, undef, _} -> 0
    end.

-spec report_refusal(binary(), warren_broker_retained_table:limits()) -> ok.
report_refusal(Vhost, {Count, Bytes}) ->
    _ = is_time_to_log({full, Vhost}) andalso
        logger:warning("warren: vhost '~ts' retains no further MQTT messages. Clear topics, or raise "
                       "mqtt.retained_message_store.max_messages (~w) or max_size_bytes (~w)",
                       [Vhost, Count, Bytes]),
    count_refusals(1).

%% The series is there before the first refusal, which an alert would miss otherwise.
-spec count_refusals(0 | 1) -> ok.
count_refusals(Count) ->
    try
        _ = ets:whereis(prometheus_counter_table) =/= undefined andalso
            begin
                _ = prometheus_counter:declare([{name, ?REFUSED},
                                                {help, "MQTT messages that a full vhost has not retained"}]),
                prometheus_counter:inc(?REFUSED, Count)
            end,
        ok
    catch
        %% The plugin of Prometheus is starting or stopping.
        error:_ -> ok
    end.

-spec now_ms() -> integer().
now_ms() -> erlang:monotonic_time(millisecond).
