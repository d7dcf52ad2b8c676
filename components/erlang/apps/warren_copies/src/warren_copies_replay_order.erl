%% The order to replay a region's copies, and the progress: JSON texts that the brokers keep as global
%% parameters. warren_copies_promotion and `warren replay` write the one and read the other. Pure.
-module(warren_copies_replay_order).

-export([order_parameter/1, progress_parameter/1, decode_order/1, encode_order/1, plan_jobs/4,
         initial_progress/1, decode_progress/1, encode_progress/2]).

-export_type([order/0, key/0, progress/0]).

%% id: of the replay; again: also deliver what an earlier replay delivered; margin: milliseconds before each
%% watermark. watermarks: of the queues to fill, none if unknown. In the parameter, each is a `mark`.
-type order() :: #{id := binary(), again := boolean(), margin := non_neg_integer(),
                   watermarks := #{warren_agent_config:queue() => integer() | none}}.
%% Of a job: the vhost, the copied exchange and the first queue that it fills.
-type key() :: {binary(), binary(), binary()}.
%% The progress of a job, with some of ?PROGRESS.
-type progress() :: #{atom() => term()}.

%% For another agent that goes on: floor, next, end: offsets of the stream `made`.
-define(PROGRESS, [vhost, exchange, queues, state, read, delivered, refused, short_ms, why,
                   floor, next, 'end', made]).

%% RabbitMQ has the names of global parameters as atoms: two for each region of the configuration.
-spec order_parameter(binary()) -> atom().
order_parameter(Source) -> binary_to_atom(<<"warren_replay_", Source/binary>>).

-spec progress_parameter(binary()) -> atom().
progress_parameter(Source) -> binary_to_atom(<<"warren_replayed_", Source/binary>>).

%% none: there is no order.
-spec decode_order(term()) -> {ok, order()} | none | error.
decode_order(not_found) -> none;
decode_order(Text) -> try {ok, order_from_json(json:decode(Text))} catch _:_ -> error end.

-spec order_from_json(term()) -> order().
order_from_json(#{<<"v">> := 1, <<"id">> := Id, <<"margin_ms">> := Margin, <<"again">> := Again,
                  <<"queues">> := Queues})
  when is_binary(Id), is_integer(Margin), Margin >= 0 ->
    #{id => Id, again => Again, margin => Margin,
      watermarks => maps:from_list([parse_watermark(Queue) || Queue <- Queues])}.

-spec parse_watermark(map()) -> {warren_agent_config:queue(), none | integer()}.
parse_watermark(#{<<"vhost">> := Vhost, <<"queue">> := Queue, <<"mark">> := null}) -> {{Vhost, Queue}, none};
parse_watermark(#{<<"vhost">> := Vhost, <<"queue">> := Queue, <<"mark">> := Watermark})
  when is_integer(Watermark) ->
    {{Vhost, Queue}, Watermark}.

-spec encode_order(order()) -> binary().
encode_order(#{id := Id, again := Again, margin := Margin, watermarks := Watermarks}) ->
    Queues = [#{vhost => Vhost, queue => Queue, mark => case Watermark of none -> null; _ -> Watermark end}
              || {Vhost, Queue} := Watermark <- maps:iterator(Watermarks, ordered)],
    iolist_to_binary(json:encode(#{v => 1, id => Id, again => Again, margin_ms => Margin, queues => Queues})).

%% The jobs of an order: one for each route into a queue that it names, without those that are done. Progress:
%% the last progress, and of which order.
-spec plan_jobs(binary(), order(), warren_agent_config:config(),
                Progress :: {binary(), #{key() => progress()}}) ->
          [{key(), warren_copies_replay_job:job()}].
plan_jobs(Source, #{id := Id, watermarks := Watermarks} = Order, Config, {Last, Progress}) ->
    Same = Id =:= Last,
    [{Key, #{vhost => Vhost, exchange => Exchange, stream => Stream, queues => Queues, route => Route,
             from => start_position(Order, Same, Done, Wanted), floor => floor_offset(Order, Same, Done),
             known => maps:get(made, Done, none), before => if Same -> Done; true -> #{} end}}
     || #{source := From, vhost := Vhost, exchange := Exchange, stream := Stream, routes := Routes}
            <- warren_agent_config:local_copies(Config), From =:= Source,
        #{queues := [First | _] = Queues} = Route <- Routes,
        Wanted <- [[Watermark || Queue <- Queues, #{{Vhost, Queue} := Watermark} <- [Watermarks]]],
        Wanted =/= [], Key <- [{Vhost, Exchange, First}],
        Done <- [maps:get(Key, Progress, #{})],
        not (Same andalso maps:get(state, Done, none) =:= <<"done">>)].

%% Where a job starts: where it stopped, or a margin before the earliest watermark.
-spec start_position(order(), boolean(), progress(), [integer() | none]) ->
          warren_copies_replay_job:start_position().
start_position(_, true, #{next := Next}, _) when is_integer(Next) -> {offset, Next};
start_position(#{margin := Margin}, _, _, Watermarks) ->
    case lists:member(none, Watermarks) of
        true -> first;
        false -> {time, lists:min(Watermarks) - Margin}
    end.

%% The offset before which a job does not start, since an earlier replay has delivered that.
-spec floor_offset(order(), boolean(), progress()) -> non_neg_integer().
floor_offset(#{again := false}, false, #{'end' := End}) when is_integer(End) -> End + 1;
floor_offset(_, true, #{floor := Floor}) when is_integer(Floor) -> Floor;
floor_offset(_, _, _) -> 0.

%% The progress of a job before its first report. It replaces that of the earlier replay, so it has the floor.
-spec initial_progress(warren_copies_replay_job:job()) -> progress().
initial_progress(#{floor := Floor, known := StreamId} = Job) ->
    Waiting = (maps:with([vhost, exchange, queues], Job))#{state => <<"waiting">>, read => 0, delivered => 0},
    case {Floor, StreamId} of
        {0, _} -> Waiting;
        {_, none} -> Waiting#{floor => Floor};
        _ -> Waiting#{floor => Floor, made => StreamId}
    end.

%% The progress that was written last, and of which order.
-spec decode_progress(term()) -> {binary(), #{key() => progress()}}.
decode_progress(Text) ->
    try
        #{<<"v">> := 1, <<"id">> := Id, <<"jobs">> := Jobs} = json:decode(Text),
        {Id, #{{Vhost, Exchange, First} => Job
               || One <- Jobs,
                  #{vhost := Vhost, exchange := Exchange, queues := [First | _]} = Job
                      <- [progress_from_json(One)]}}
    catch
        _:_ -> {<<>>, #{}}
    end.

-spec progress_from_json(map()) -> progress().
progress_from_json(Json) ->
    #{Key => Value || Key <- ?PROGRESS, Name <- [atom_to_binary(Key)], #{Name := Value} <- [Json]}.

-spec encode_progress(binary(), #{key() => progress()}) -> binary().
encode_progress(Id, Jobs) ->
    Listed = [Job || _ := Job <- maps:iterator(Jobs, ordered)],
    iolist_to_binary(json:encode(#{v => 1, id => Id, jobs => Listed})).
