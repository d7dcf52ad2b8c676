%% Objects of a definitions document, and layouts, in the vhost `v`.
-module(warren_topology_fake_objects).

-export([queue/1, queue/2, exchange/2, exchange/3, binding/3, policy/4, operator_policy/3, layout/1, json/1]).

queue(Name) -> queue(Name, #{}).
queue(Name, Arguments) -> json(#{vhost => v, name => Name, arguments => Arguments}).

exchange(Name, Type) -> exchange(Name, Type, #{}).
exchange(Name, Type, Arguments) -> json(#{vhost => v, name => Name, type => Type, arguments => Arguments}).

binding(Source, {Kind, Destination}, Key) ->
    json(#{vhost => v, source => Source, destination => Destination, destination_type => Kind,
           routing_key => Key, arguments => #{}});
binding(Source, Queue, Key) -> binding(Source, {queue, Queue}, Key).

policy(Name, Pattern, Priority, Keys) ->
    json(#{vhost => v, name => Name, pattern => Pattern, priority => Priority, 'apply-to' => all,
           definition => Keys}).

operator_policy(Name, Pattern, Keys) ->
    json(#{vhost => v, name => Name, component => operator_policy,
           value => #{pattern => Pattern, priority => 0, 'apply-to' => queues, definition => Keys}}).

layout(Lists) ->
    warren_topology_layout:build_layout(<<"v">>,
                                        #{atom_to_list(Section) => List || Section := List <- Lists}).

%% Atoms become strings.
json(Value) -> json:decode(iolist_to_binary(json:encode(Value))).
