%% What backups and restores ask of the plugin, as a part of the management API, for administrators.
%%
%%   GET  /api/warren/replicas/SOURCE                          warren_replication_history:describe/2
%%   GET  /api/warren/replicas/SOURCE/history?series=&offset=  a page of the history
%%   GET  /api/warren/replicas/SOURCE/messages?queue=&index=   a page of the messages that the replica holds
%%   POST /api/warren/restored/VHOST/QUEUE                     puts the messages of the body into a queue
%%
%% A page is the size of a JSON object (4 bytes), that object, and records (warren_replication_records).
-module(warren_replication_http).

%% RabbitMQ finds its extensions by this attribute. Its code is not there when this is compiled.
-behaviour(rabbit_mgmt_extension).
-compile(nowarn_undefined_behaviour).
-dialyzer([no_behaviours, no_undefined_callbacks]).

-export([dispatcher/0, web_ui/0, init/2, require_administrator/1]).
%% Called on the broker of the store's leader.
-export([answer/3]).

-define(PAGE_BYTES, 4_194_304).
%% Batches that are looked at for one page.
-define(BATCHES, 1000).
%% Milliseconds; less than the clients wait.
-define(TIMEOUT, 25_000).

-spec dispatcher() -> [{string(), module(), atom()}].
dispatcher() ->
    [{"/warren/replicas/:source", ?MODULE, replica}, {"/warren/replicas/:source/history", ?MODULE, history},
     {"/warren/replicas/:source/messages", ?MODULE, messages},
     {"/warren/restored/:vhost/:queue", ?MODULE, restored}].

-spec web_ui() -> [].
web_ui() -> [].

-spec init(map(), atom()) -> {ok, map(), atom()}.
init(Request, Resource) ->
    case require_administrator(Request) of
        {ok, Authorized} -> {ok, reply(Resource, Authorized), Resource};
        {stop, Refused} -> {ok, Refused, Resource}
    end.

%% With `stop`, it has sent the refusal. Whoever may export the definitions is an administrator.
-spec require_administrator(map()) -> {ok | stop, map()}.
require_administrator(Request) ->
    {cowboy_rest, Prepared, Context} = rabbit_mgmt_wm_definitions:init(Request, []),
    case rabbit_mgmt_wm_definitions:is_authorized(Prepared, Context) of
        {true, Authorized, _} -> {ok, Authorized};
        {stop, Refused, _} -> {stop, Refused};
        {_, Anonymous, _} -> {stop, cowboy_req:reply(401, Anonymous)}
    end.

-spec reply(atom(), map()) -> map().
reply(Resource, Request) ->
    try handle(cowboy_req:method(Request), Resource, Request) of
        {Status, Body, Read} ->
            cowboy_req:reply(Status, #{<<"content-type">> => <<"application/octet-stream">>}, Body, Read)
    catch
        _:Reason -> cowboy_req:reply(503, #{}, warren_replication_reasons:describe(Reason), Request)
    end.

-spec handle(binary(), atom(), map()) -> {pos_integer(), iodata(), map()}.
handle(<<"POST">>, restored, Request) ->
    {Body, Read} = read_body(Request, []),
    Queue = rabbit_misc:r(cowboy_req:binding(vhost, Request), queue, cowboy_req:binding(queue, Request)),
    {ok, Record} = rabbit_amqqueue:lookup(Queue),
    Messages = [warren_replication_priorities:rank_message(Message, [Record])
                || Message <- warren_replication_records:decode_messages(Body)],
    Confirmed = warren_replication_enqueue:publish(Record, Messages),
    {200, json:encode(#{confirmed => Confirmed}), Read};
handle(<<"GET">>, Resource, Request) when Resource =/= restored ->
    {_, Node} = warren_replication_store:leader(),
    Arguments = [Resource, cowboy_req:binding(source, Request), maps:from_list(cowboy_req:parse_qs(Request))],
    {200, erpc:call(Node, ?MODULE, answer, Arguments, ?TIMEOUT), Request};
handle(_, _, Request) -> {405, <<>>, Request}.

-spec read_body(map(), iodata()) -> {binary(), map()}.
read_body(Request, Before) ->
    case cowboy_req:read_body(Request) of
        {ok, Last, Read} -> {iolist_to_binary([Before, Last]), Read};
        {more, Part, Read} -> read_body(Read, [Before, Part])
    end.

-spec answer(replica | history | messages, binary(), #{binary() => binary()}) -> iodata().
answer(replica, Source, _) ->
    json:encode(warren_replication_history:describe(Source, warren_replication_config:read()));
answer(history, Source, #{<<"series">> := Series, <<"offset">> := Offset}) ->
    encode_page(warren_replication_history:read_page(Source, {Series, binary_to_integer(Offset)},
                                                     warren_replication_config:read()));
answer(messages, Source, #{<<"queue">> := From, <<"index">> := Index}) ->
    Config = warren_replication_config:read(),
    Queues = [{Id, if Id =:= From -> binary_to_integer(Index); true -> 0 end, Queue#{id => Id}}
              || Id := #{count := Count} = Queue <- warren_replication_store:query(list_queues, [Source]),
                 Count > 0, Id >= From, warren_replication_config:is_backed_up(Queue#{id => Id}, Config)],
    encode_page(read_messages(Source, lists:keysort(1, Queues), {0, 0, []})).

-spec encode_page({map(), iodata()}) -> iodata().
encode_page({Head, Records}) ->
    Json = iolist_to_binary(json:encode(Head)),
    [<<(byte_size(Json)):32>>, Json, iolist_to_binary(Records)].

%% next: the queue and the index of the next page, or null.
-spec read_messages(binary(), [{binary(), non_neg_integer(), map()}],
                    {Count :: non_neg_integer(), Bytes :: non_neg_integer(), iolist()}) -> {map(), iodata()}.
read_messages(_, [], {Count, _, Records}) -> {#{messages => Count, next => null}, Records};
read_messages(_, [{Id, From, _} | _], {Count, Bytes, Records}) when Bytes >= ?PAGE_BYTES ->
    {#{messages => Count, next => [Id, From]}, Records};
read_messages(Source, [{Id, From, Queue} | Rest], {Count, Bytes, Records} = Page) ->
    Batches = warren_replication_store:query(list_batches, [{Source, Id}, From, ?BATCHES]),
    case warren_replication_restore:select_step(Batches) of
        [] -> read_messages(Source, Rest, Page);
        Step ->
            Messages =
                warren_replication_records:encode_messages(warren_replication_store:read_messages(Step)),
            More = [warren_replication_records:encode_queue(Queue) | Messages],
            {Last, _} = lists:nth(length(Step), Batches),
            read_messages(Source, [{Id, Last + 1, Queue} | Rest],
                          {Count + length(Messages), Bytes + iolist_size(More), [Records, More]})
    end.
