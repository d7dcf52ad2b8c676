%% Gives a queue or exchange that leaves the document a policy of its own, with the keys that apply to it now.
%%
%% The policy in force may apply to others too, for which the new document changes or deletes it. And a quorum
%% queue deletes its pending dead letters if it is without `dead-letter-strategy` for a moment
%% (rabbit_fifo, switch_from). So these policies are imported before the document.
-module(warren_topology_own_policies).

-export([build_document/3]).

%% OWN_PRIORITY of `deployed_policies.py`: above all policies of users.
-define(PRIORITY, 100).
%% The keys by which a queue or a stream drops messages.
-define(LIMITS, [<<"expires">>, <<"max-age">>, <<"max-length">>, <<"max-length-bytes">>, <<"message-ttl">>]).

%% The policies to import. Leaving: the queues and exchanges. Changing: what the run may change or delete.
-spec build_document(#{binary() => warren_topology_layout:layout()}, [warren_topology_document:item()],
                     [warren_topology_document:item()]) ->
          warren_topology_document:document().
build_document(Layouts, Leaving, Changing) ->
    Objects = [{maps:get(Vhost, Layouts), Object}
               || Item <- Leaving, {Vhost, Object} <- parse_item(Item), is_map_key(Vhost, Layouts)],
    Policies = fun(Level) -> lists:append([build_policy(Layout, Level, Object, Changing)
                                           || {Layout, Object} <- Objects]) end,
    #{<<"policies">> => Policies(user),
      <<"parameters">> => [#{<<"component">> => <<"operator_policy">>, <<"vhost">> => Vhost,
                             <<"name">> => Name,
                             <<"value">> => maps:without([<<"vhost">>, <<"name">>], Policy)}
                           || #{<<"vhost">> := Vhost, <<"name">> := Name} = Policy <- Policies(operator)]}.

-spec parse_item(warren_topology_document:item()) -> [{binary(), {warren_topology_layout:kind(), binary()}}].
parse_item({Section, _} = Item) ->
    case {Section, warren_topology_document:path_parts(Item)} of
        {<<"queues">>, [Vhost, Name]} ->
            case classify_queue(Name) of
                %% The policy for the queues of removed links takes over.
                shovel -> [];
                _ -> [{Vhost, {queue, Name}}]
            end;
        {<<"exchanges">>, [Vhost, Name]} -> [{Vhost, {exchange, Name}}];
        _ -> []
    end.

%% shovel: a shovel's outbound queue. copy: the stream or the outbound queue of a standby copy, which brokers
%% may still store. After `warren.tee.` comes a region, which has no dot.
-spec classify_queue(binary()) -> shovel | copy | other.
classify_queue(<<"warren.tee.", Rest/binary>>) ->
    case binary:split(Rest, <<".">>) of
        [_, <<"shovel:", _/binary>>] -> shovel;
        _ -> copy
    end;
classify_queue(<<"warren.copy.", _/binary>>) -> copy;
classify_queue(_) -> other.

%% Nothing feeds a standby copy any more, and it may have a lost region's only messages. So it loses its
%% limits. An outbound queue's messages keep the expiry that they got on arrival.
-spec select_keys({warren_topology_layout:kind(), binary()}, warren_topology_document:object()) ->
          warren_topology_document:object().
select_keys({Kind, Name}, Keys) ->
    case {Kind, classify_queue(Name)} of
        {queue, copy} -> maps:without(?LIMITS, Keys);
        _ -> Keys
    end.

-spec build_policy(warren_topology_layout:layout(), warren_topology_layout:level(),
                   {warren_topology_layout:kind(), binary()},
                   [warren_topology_document:item()]) -> [warren_topology_document:object()].
build_policy(#{vhost := Vhost} = Layout, Level, {Kind, Name} = Object, Changing) ->
    Own = warren_topology_layout:own_policy_name(Kind, Name),
    Keys = select_keys(Object, warren_topology_layout:effective_definition(Layout, Level, Object)),
    [#{<<"vhost">> => Vhost, <<"name">> => Own, <<"pattern">> => warren_topology_document:exact_pattern(Name),
       <<"apply-to">> => <<(atom_to_binary(Kind))/binary, "s">>, <<"priority">> => ?PRIORITY,
       <<"definition">> => Keys}
     || is_map_key(Name, maps:get(Kind, Layout)), Keys =/= #{},
        #{<<"name">> := InForce, <<"definition">> := All}
            <- [warren_topology_layout:effective_policy(Layout, Level, Object)],
        All =/= Keys orelse
            (InForce =/= Own
                 andalso lists:member(warren_topology_document:policy_item(Level, Vhost, InForce),
                                      Changing))].
