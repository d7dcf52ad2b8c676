%% Takes over the upstream queues of other regions' federation links, for upstreams that follow the primary.
%%
%% RabbitMQ names such a queue after the downstream cluster, so each primary has its own. The queue of an
%% earlier primary holds what was published until this region's link began, and would go on filling. So the
%% open region unbinds it, and delivers its messages as the link would have.
-module(warren_replication_adoption).

-export([new/1, update/2, name_queue/2]).
-export([adopt_queue/3]).

-export_type([adoptions/0]).

-import(warren_replication_clock, [now_ms/0]).

%% A running link of this region, and the other region's cluster.
-type job() :: #{vhost := binary(), exchange := binary(), upstream_exchange := binary(), uri := binary(),
                 upstream := term(), cluster := binary()}.
-opaque adoptions() :: #{clusters := [binary()], checked := integer(),
                         running := #{job() => pid()}}.
-type channel() :: warren_replication_amqp:channel().

%% unbinding: `now` until the queue was unbound, and then `if_unused` each time that it has had messages.
-record(adoption, {job :: job(), queue :: binary(), own_queue :: binary(), source :: channel(),
                   target :: channel(), origin :: list(), trusts_user :: boolean(),
                   unbinding = now :: now | if_unused | done, next_unbinding :: integer()}).

%% Milliseconds.
-define(CHECK_EVERY, 200).
-define(TIMEOUT, 1000).
-define(UNBIND_EVERY, 5000).
-define(RETRY_AFTER, 2000).
%% Milliseconds between two looks for a queue that does not exist: the upstream logs an error for each.
-define(MISSING, 600_000).
%% RabbitMQ's default for an upstream.
-define(PREFETCH, 1000).
%% Positions in #'P_basic'{}.
-define(HEADERS, 4).
-define(USER_ID, 13).

-spec new(warren_replication_config:config()) -> adoptions().
new(#{clusters := Clusters}) -> #{clusters => Clusters, checked => now_ms(), running => #{}}.

%% Keeps a process for each running link of these upstreams and each other region. They end with the caller.
-spec update(#{{Vhost :: binary(), Name :: binary()} => term()}, adoptions()) -> adoptions().
update(Upstreams, #{clusters := Clusters, checked := Checked, running := Running} = Adoptions) ->
    case map_size(Upstreams) > 0 andalso now_ms() - Checked < ?CHECK_EVERY of
        true -> Adoptions;
        false ->
            Jobs = [Link#{cluster => Cluster} || Link <- list_bound_links(Upstreams), Cluster <- Clusters],
            _ = [exit(Process, shutdown) || _ := Process <- maps:without(Jobs, Running), unlink(Process)],
            Adoptions#{checked := now_ms(),
                       running := #{Job => case Running of
                                               #{Job := Process} -> Process;
                                               _ -> spawn_link(fun() -> supervise(Job) end)
                                           end || Job <- Jobs}}
    end.

%% A link reports that it runs once it has made its bindings.
-spec list_bound_links(#{{binary(), binary()} => term()}) -> [map()].
list_bound_links(Upstreams) when map_size(Upstreams) =:= 0 -> [];
list_bound_links(Upstreams) ->
    Brokers = [Node || Node <- rabbit_nodes:list_members(), lists:member(Node, nodes([this, visible]))],
    lists:usort(
      [(maps:with([vhost, exchange, upstream_exchange, uri], Link))#{upstream => Upstream}
       || {ok, Reports} <- erpc:multicall(Brokers, rabbit_federation_status, status, [], ?TIMEOUT),
          #{type := exchange, status := running, vhost := Vhost, upstream := Name} = Link
              <- lists:map(fun maps:from_list/1, Reports),
          #{{Vhost, Name} := Upstream} <- [Upstreams], is_remote(Link)]).

%% The queues of an upstream in the own cluster are not in the same place as the other region's.
-spec is_remote(map()) -> boolean().
is_remote(#{uri := Uri}) -> maps:get(host, uri_string:parse(Uri), <<>>) =/= <<>>.

-spec supervise(job()) -> no_return().
supervise(#{vhost := Vhost, exchange := Exchange} = Job) ->
    _ = process_flag(trap_exit, true),
    Process = spawn_link(warren_replication_coordinator, work,
                         [{?MODULE, adopt_queue, [Job, rabbit_nodes:cluster_name(), now_ms()]}]),
    Pause = receive
                {'EXIT', Process, missing} -> ?MISSING;
                {'EXIT', Process, Reason} ->
                    logger:warning("warren_replication: could not fetch what waits for another region's link "
                                   "of exchange ~ts in vhost ~ts: ~ts",
                                   [Exchange, Vhost, warren_replication_reasons:describe_for_log(Reason)]),
                    ?RETRY_AFTER;
                {'EXIT', _, _} -> exit(shutdown)
            end,
    receive {'EXIT', _, _} -> exit(shutdown) after Pause -> supervise(Job) end.

%% Exits with `missing` if the other region has never run the link.
-spec adopt_queue(job(), OwnCluster :: binary(), integer()) -> no_return().
adopt_queue(#{vhost := Vhost, upstream_exchange := Exchange, uri := SafeUri, cluster := Cluster} = Job, Own,
            Now) ->
    #{<<"uri">> := Given} = Upstream = rabbit_data_coercion:to_map(maps:get(upstream, Job)),
    [Uri | _] = Uris = lists:flatten([Given]),
    {Connection, _} = Source = warren_replication_amqp:connect(Uris, Vhost),
    Place = Job#{upstream_vhost => warren_replication_amqp:parse_vhost(Uri, Vhost)},
    Queue = name_queue(Place, Cluster),
    count_consumers(Connection, Queue) =:= missing andalso exit(missing),
    {_, Local} = Target = warren_replication_amqp:connect_locally(Vhost),
    {'confirm.select_ok'} = amqp_channel:call(Local, {'confirm.select', false}),
    ok = amqp_channel:register_confirm_handler(Local, self()),
    Prefetch = maps:get(<<"prefetch-count">>, Upstream, ?PREFETCH),
    _ = warren_replication_amqp:consume(Source, Queue, {prefetch, Prefetch}),
    [{server_properties, Server}] = amqp_connection:info(Connection, [server_properties]),
    %% As in rabbit_federation_exchange_link:update_routing_headers/5. It keeps a message from going back.
    Origin = [{<<"uri">>, longstr, SafeUri}, {<<"exchange">>, longstr, Exchange},
              {<<"vhost">>, longstr, maps:get(upstream_vhost, Place)}
              | [{<<"cluster-name">>, longstr, Name} || {<<"cluster_name">>, longstr, Name} <- Server]],
    forward_messages(#adoption{job = Job, queue = Queue, own_queue = name_queue(Place, Own), source = Source,
                               target = Target, origin = Origin, next_unbinding = Now,
                               trusts_user = maps:get(<<"trust-user-id">>, Upstream, false)}).

%% As rabbit_federation_exchange_link:upstream_queue_name/3 does for the link of a cluster. Pure.
-spec name_queue(#{vhost := binary(), exchange := binary(), upstream_vhost := binary(),
                   upstream_exchange := binary(), _ => _}, binary()) ->
          binary().
name_queue(#{vhost := Vhost, exchange := Exchange, upstream_exchange := Source} = Link, Cluster) ->
    Downstream = case Link of
                     #{upstream_vhost := Vhost} when Source =:= Exchange -> [];
                     #{upstream_vhost := Vhost} -> [":", Exchange];
                     _ -> [":", Vhost, ":", Exchange]
                 end,
    iolist_to_binary(["federation: ", Source, " -> ", Cluster, Downstream]).

%% Each delivery is published once, and both channels count from 1, so a confirm has its delivery's tag.
%%
%% A message that a full queue rejects is nacked, as the link does it. To reconnect instead would fail all
%% deliveries in flight, and a quorum queue drops a message that has reached its delivery limit.
-spec forward_messages(#adoption{}) -> no_return().
forward_messages(Before) ->
    #adoption{job = #{exchange := Exchange}, source = {_, Source}, target = {_, Local}} = Adoption =
        unbind_queue(Before),
    receive
        {{'basic.deliver', _, _, Redelivered, _, Key}, {amqp_msg, Properties, Body}} ->
            ok = amqp_channel:call(Local, {'basic.publish', 0, Exchange, Key, false, false},
                                   {amqp_msg, add_origin(Properties, Redelivered, Adoption), Body}),
            Next = case Adoption#adoption.unbinding of done -> if_unused; Unbinding -> Unbinding end,
            forward_messages(Adoption#adoption{unbinding = Next});
        {'basic.ack', _, _} = Ack ->
            amqp_channel:cast(Source, Ack),
            forward_messages(Adoption);
        {'basic.nack', Tag, Multiple, _} ->
            amqp_channel:cast(Source, {'basic.nack', Tag, Multiple, true}),
            forward_messages(Adoption);
        {'basic.cancel', _, _} -> exit(missing)
    after ?TIMEOUT -> forward_messages(Adoption)
    end.

-spec add_origin(tuple(), boolean(), #adoption{}) -> tuple().
add_origin(Properties, Redelivered, #adoption{origin = Origin, trusts_user = TrustsUser}) ->
    Headers = rabbit_basic:prepend_table_header(<<"x-received-from">>,
                                                [{<<"redelivered">>, bool, Redelivered} | Origin],
                                                element(?HEADERS, Properties)),
    User = if TrustsUser -> element(?USER_ID, Properties); true -> undefined end,
    setelement(?USER_ID, setelement(?HEADERS, Properties, Headers), User).

%% Two regions that both take themselves for the primary must not unbind each other's queue: then no queue
%% would get the messages. So a region needs its own queue bound, and leaves one alone that a link has bound
%% again and still consumes.
-spec unbind_queue(#adoption{}) -> #adoption{}.
unbind_queue(#adoption{unbinding = done} = Adoption) -> Adoption;
unbind_queue(#adoption{source = {Connection, Channel}, queue = Queue, own_queue = Own} = Adoption) ->
    maybe
        true ?= now_ms() >= Adoption#adoption.next_unbinding,
        Later = Adoption#adoption{next_unbinding = now_ms() + ?UNBIND_EVERY},
        case (Adoption#adoption.unbinding =:= now orelse count_consumers(Connection, Queue) =:= 1)
            andalso lists:any(fun(Name) -> has_exchange(Connection, Name) end, list_exchanges(Own)) of
            true ->
                _ = [{'exchange.delete_ok'} =
                         amqp_channel:call(Channel, {'exchange.delete', 0, Name, false, false})
                     || Name <- list_exchanges(Queue)],
                Later#adoption{unbinding = done};
            false -> Later#adoption{unbinding = if_unused}
        end
    else
        false -> Adoption
    end.

%% The link's two, and the spare that the upstream's agent makes (warren_agent_spare_exchanges).
-spec list_exchanges(binary()) -> [binary()].
list_exchanges(Queue) -> [<<Queue/binary, " ", Letter>> || Letter <- "ABC"].

-spec count_consumers(pid(), binary()) -> missing | non_neg_integer().
count_consumers(Connection, Queue) ->
    case warren_replication_amqp:inspect(Connection,
                                         {'queue.declare', 0, Queue, true, false, false, false, false, []}) of
        {'queue.declare_ok', _, _, Consumers} -> Consumers;
        missing -> missing
    end.

-spec has_exchange(pid(), binary()) -> boolean().
has_exchange(Connection, Name) ->
    Declare = {'exchange.declare', 0, Name, <<"fanout">>, true, false, false, false, false, []},
    warren_replication_amqp:inspect(Connection, Declare) =/= missing.
