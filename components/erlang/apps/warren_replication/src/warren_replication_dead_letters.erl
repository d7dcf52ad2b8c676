%% Sends messages to a queue's dead-letter exchange, as the queue itself would.
%%
%% A queue has no command that takes in a message as a dead letter, so those that waited in another region's
%% queue go on from the replica.
-module(warren_replication_dead_letters).

-export([identify_owner/1, forward/3]).

-type index() :: warren_replication_ranges:index().
-type reason() :: warren_replication_fifo:reason().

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
        {ok, Record} ->
            Routed = [{Target, Index, Letter} || {Index, _, Content} <- Messages,
                                                 {Target, Letter} <- route_letter(Record, Reason, Content)],
            ByTarget = maps:groups_from_list(fun({Target, _, _}) -> Target end,
                                             fun({_, _, Letter}) -> Letter end, Routed),
            %% Only other types refuse, and all targets get the letters again then.
            lists:foreach(fun send_letters/1,
                          lists:keysort(1, [{amqqueue:is_quorum(Target), Target, Letters}
                                            || Target := Letters <- ByTarget])),
            lists:usort([Index || {_, Index, _} <- Routed])
    end.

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

-spec read_setting(binary(), tuple()) -> undefined | binary().
read_setting(Key, Record) ->
    rabbit_queue_type_util:args_policy_lookup(Key, fun(_, Argument) -> Argument end, Record).

-spec send_letters({IsQuorum :: boolean(), tuple(), [tuple()]}) -> term().
send_letters({true, Target, Letters}) -> warren_replication_enqueue:force(Target, Letters);
send_letters({false, Target, Letters}) ->
    warren_replication_enqueue:publish(Target, Letters) =:= length(Letters) orelse exit(refused).
