%% Sends messages to a queue's dead-letter exchange, as the queue itself would, and knows where they may go.
%%
%% A queue has no command that takes in a message as a dead letter, so those that waited in another region's
%% queue go on from the replica.
-module(warren_replication_dead_letters).

-export([identify_owner/1, forward/3, forward_dead/3, list_targets/2]).

-type index() :: warren_replication_ranges:index().
-type reason() :: warren_replication_fifo:reason().
%% A queue or an exchange on a dead letter's way, with its routing key if that is known; or any queue.
-type hop() :: all | {Name :: tuple(), undefined | binary()}.

%% Returns the id of this region's queue with that name.
-spec identify_owner(#{vhost := binary(), name := binary(), _ => _}) -> warren_replication_wire:id().
identify_owner(#{vhost := Vhost, name := Name}) ->
    #{id := <<Id/binary>>} = case warren_replication_queues:find(Vhost, Name) of
                                 #{id := none} = New -> warren_replication_queues:renew_id(New, 0);
                                 Queue -> Queue
                             end,
    Id.

%% Returns the indexes of the messages that have a route, once their targets have confirmed them. Those of a
%% queue that was deleted end with it.
-spec forward(#{vhost := binary(), name := binary(), _ => _}, reason(),
              [warren_replication_payload:message()]) ->
          [index()].
forward(#{vhost := Vhost, name := Name} = Queue, Reason, Messages) ->
    case has_owner(Queue) andalso rabbit_amqqueue:lookup(rabbit_misc:r(Vhost, queue, Name)) of
        false -> [Index || {Index, _, _} <- Messages];
        {ok, Record} -> forward_from(Record, Reason, Messages)
    end.

%% Forwards those of a queue's discarded messages that had died by the time of the discard. For example, the
%% purge of a delay queue at 12:10 takes no message that was due at 12:01: on one broker, that has left.
-spec forward_dead(#{vhost := binary(), name := binary(), _ => _}, [warren_replication_payload:encoded()],
                   Until :: integer()) ->
          ok.
forward_dead(#{vhost := Vhost} = Queue, Encoded, Until) ->
    maybe
        true ?= rabbit_vhost:exists(Vhost),
        Record = imitate_queue(Queue),
        <<_/binary>> ?= read_setting(<<"dead-letter-exchange">>, Record),
        {Messages, _} = warren_replication_messages:decode(Encoded),
        Marked = #{Index => Reason || Reason := Ranges <- maps:get(marks, Queue, #{}),
                                      Index <- warren_replication_ranges:to_list(Ranges)},
        Ttl = rabbit_queue_type_util:args_policy_lookup(<<"message-ttl">>, fun min/2, Record),
        FindReason = fun({Index, Time, Content}) ->
                             %% `undefined` is more than any number. No message expires while it is delayed.
                             IsDue = warren_replication_series:read_delivery_time(Content) =< Until,
                             Expiry = if_expired(IsDue andalso min(Ttl, mc:ttl(Content)) =< Until - Time),
                             maps:get(aside, Queue, maps:get(Index, Marked, Expiry))
                     end,
        [forward_from(Record, Reason, Dead)
         || Reason := Dead <- maps:groups_from_list(FindReason, Messages),
            Reason =/= none, Reason =/= undecodable]
    end,
    ok.

-spec if_expired(boolean()) -> expired | none.
if_expired(true) -> expired;
if_expired(false) -> none.

%% Returns the record that another region's queue would have here, where it may have been deleted.
-spec imitate_queue(map()) -> tuple().
imitate_queue(#{vhost := Vhost, name := Name, arguments := Arguments}) ->
    rabbit_policy:set(amqqueue:new(rabbit_misc:r(Vhost, queue, Name), none, true, false, none, Arguments,
                                   Vhost, #{}, rabbit_quorum_queue)).

-spec forward_from(tuple(), reason(), [warren_replication_payload:message()]) -> [index()].
forward_from(Record, Reason, Messages) ->
    Routed = [{Target, Index, Letter} || {Index, _, Content} <- Messages,
                                         {Target, Letter} <- route_letter(Record, Reason, Content)],
    ByTarget = maps:groups_from_list(fun({Target, _, _}) -> Target end, fun({_, _, Letter}) -> Letter end,
                                     Routed),
    %% Only other types refuse, and all targets get the letters again then.
    lists:foreach(fun send_letters/1,
                  lists:keysort(1, [{amqqueue:is_quorum(Target), Target, Letters}
                                    || Target := Letters <- ByTarget])),
    lists:usort([Index || {_, Index, _} <- Routed]).

-spec has_owner(map()) -> boolean().
has_owner(#{vhost := Vhost, name := Name, owner := Owner}) ->
    case warren_replication_queues:find(Vhost, Name) of
        #{id := Id, former := Former} -> Id =:= Owner orelse lists:keymember(Owner, 1, Former);
        none -> false
    end;
has_owner(_) -> true.

-spec route_letter(tuple(), reason(), tuple()) -> [{Target :: tuple(), Letter :: tuple()}].
route_letter(Record, Reason, Content) ->
    {resource, Vhost, _, Name} = amqqueue:get_name(Record),
    maybe
        <<Address/binary>> ?= read_setting(<<"dead-letter-exchange">>, Record),
        {ok, Exchange} ?= rabbit_exchange:lookup(rabbit_misc:r(Vhost, exchange, Address)),
        Keys = case read_setting(<<"dead-letter-routing-key">>, Record) of
                   undefined -> mc:routing_keys(Content);
                   Key -> [Key]
               end,
        Dead = mc:set_ttl(undefined, mc:record_death(Reason, Name, Content)),
        Letter = mc:set_annotation(x, Address, mc:set_annotation(rk, Keys, Dead)),
        {_, Names} = rabbit_dead_letter:detect_cycles(Reason, Letter,
                                                      rabbit_exchange:route(Exchange, Letter, #{})),
        [{Target, Letter} || Queue <- Names, {ok, Target} <- [rabbit_amqqueue:lookup(Queue)]]
    else
        _ -> []
    end.

%% Returns the replicated queues that a queue's dead letters may reach, also by dying there again.
-spec list_targets(#{vhost := binary(), name := binary(), _ => _}, warren_replication_config:config()) ->
          [warren_replication_demands:target()].
list_targets(#{vhost := Vhost, name := Name}, Config) ->
    Reached = follow_hops(list_next_hops({rabbit_misc:r(Vhost, queue, Name), undefined}), #{}),
    lists:usort([all || all := _ <- Reached]
                ++ [case Queue of #{type := quorum, id := <<Id/binary>>} -> Id; _ -> all end
                    || {{resource, _, queue, Target}, _} := _ <- Reached,
                       warren_replication_config:is_queue_included(Vhost, Target, Config),
                       #{} = Queue <- [warren_replication_queues:find(Vhost, Target)]]).

-spec follow_hops([hop()], #{hop() => []}) -> #{hop() => []}.
follow_hops([], Reached) -> Reached;
follow_hops([Hop | Rest], Reached) when is_map_key(Hop, Reached) -> follow_hops(Rest, Reached);
follow_hops([Hop | Rest], Reached) -> follow_hops(list_next_hops(Hop) ++ Rest, Reached#{Hop => []}).

%% Only a direct exchange is known to route by nothing but the key.
-spec list_next_hops(hop()) -> [hop()].
list_next_hops(all) -> [];
list_next_hops({{resource, _, exchange, <<>>}, undefined}) -> [all];
list_next_hops({{resource, Vhost, exchange, <<>>}, Key}) -> [{rabbit_misc:r(Vhost, queue, Key), undefined}];
list_next_hops({{resource, Vhost, queue, _} = Name, _}) ->
    [{rabbit_misc:r(Vhost, exchange, Address), read_setting(<<"dead-letter-routing-key">>, Record)}
     || {ok, Record} <- [rabbit_amqqueue:lookup(Name)],
        <<Address/binary>> <- [read_setting(<<"dead-letter-exchange">>, Record)]];
list_next_hops({{resource, Vhost, exchange, _} = Name, Key}) ->
    case rabbit_exchange:lookup(Name) of
        {ok, Exchange} ->
            IsDirect = Key =/= undefined andalso rabbit_exchange:info(Exchange, [type]) =:= [{type, direct}],
            Setting = <<"alternate-exchange">>,
            [{rabbit_misc:r(Vhost, exchange, Other), Key}
             || <<Other/binary>> <- [rabbit_policy:get_arg(Setting, Setting, Exchange)]]
                ++ [{Destination, Key}
                    || {binding, _, Bound, Destination, _} <- rabbit_binding:list_for_source(Name),
                       not IsDirect orelse Bound =:= Key];
        {error, not_found} -> []
    end.

-spec read_setting(binary(), tuple()) -> undefined | binary().
read_setting(Key, Record) ->
    rabbit_queue_type_util:args_policy_lookup(Key, fun(_, Argument) -> Argument end, Record).

-spec send_letters({IsQuorum :: boolean(), tuple(), [tuple()]}) -> term().
send_letters({true, Target, Letters}) -> warren_replication_enqueue:force(Target, Letters);
send_letters({false, Target, Letters}) ->
    warren_replication_enqueue:publish(Target, Letters) =:= length(Letters) orelse exit(refused).
