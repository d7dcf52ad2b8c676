%% Messages, batches and a store for the tests.
-module(warren_replication_fake).

-export([message/1, batch/2, store/1, store/2, run/2, append/2, commit/1]).

message(Index) -> {Index, 1000 + Index, {mc, mc_amqpl, {content, integer_to_binary(Index)}, #{}}}.

batch(Id, Indexes) ->
    #{id => Id, vhost => <<"shop">>, name => Id, arguments => [],
      indexes => warren_replication_ranges:from_list(Indexes),
      payload => warren_replication_payload:encode([message(Index) || Index <- Indexes])}.

append(Id, Indexes) -> {append, (batch(Id, Indexes))#{cluster => <<"one">>}}.

commit(Fields) -> {commit, maps:merge(#{cluster => <<"one">>, removed => #{}, answered => 1}, Fields)}.

%% A store after a session of east, as {State, the index of its last entry}.
store(Commands) -> store(2, Commands).

store(Format, Commands) ->
    {State, _} = run([{machine_version, 0, 1} || Format =:= 2], {warren_replication_machine:init(#{}), 0}),
    run([{open, <<"east">>, <<"s">>}
         | [{session, <<"east">>, {<<"s">>, Number}, Command}
            || {Number, Command} <- lists:enumerate(Commands)]],
        {State, 0}).

run(Commands, Store) ->
    lists:foldl(fun(Command, {State, Index}) ->
                        {Next, _, _} = warren_replication_machine:apply(#{index => Index + 1}, Command,
                                                                        State),
                        {Next, Index + 1}
                end, Store, Commands).
