%% Reports where this region's streams may differ from another region's: messages that have other offsets
%% than at their origin, and old messages that retention has removed.
-module(warren_replication_mismatches).

-export([run/1]).

%% Milliseconds between two looks, and between two streams.
-define(INTERVAL, 5000).
-define(PAUSE, 5).
%% Streams that the report names.
-define(NAMED, 20).

-spec run(warren_replication_config:config()) -> no_return().
run(Config) ->
    Streams = case warren_replication_status:read_field(streams, count) of
                  0 -> [];
                  _ -> warren_replication_queues:list_streams(Config)
              end,
    Findings = lists:sort(lists:flatmap(fun inspect_stream/1, Streams)),
    Found = [Mismatch || {mismatch, Mismatch} <- Findings],
    %% All of these, since a stream that is left out counts as whole.
    Trimmed = [Stream || {trimmed, Stream} <- Findings],
    warren_replication_status:update(streams, #{mismatches => lists:sublist(Found, ?NAMED),
                                                mismatched => length(Found), trimmed => Trimmed}),
    timer:sleep(?INTERVAL),
    run(Config).

%% A stream without a leader is named by the regions that can't read it.
-spec inspect_stream(warren_replication_queues:queue()) -> [{mismatch | trimmed, map()}].
inspect_stream(#{member := {Writer, _}} = Stream) ->
    timer:sleep(?PAUSE),
    try
        {First, _} = warren_replication_osiris:read_bounds(Writer),
        Name = warren_replication_reasons:describe({text, warren_replication_catalog:format_name(Stream)}),
        Head = warren_replication_writer:read_head(Writer),
        Trimmed = case First of
                      0 -> [];
                      _ -> [{trimmed, (describe_start(Stream, First, Head))#{stream => Name}}]
                  end,
        case warren_replication_placement:read_mismatch(Head) of
            Last when Last >= First -> [{mismatch, #{stream => Name, offset => Last}} | Trimmed];
            _ -> Trimmed
        end
    catch
        _:Reason:Stack -> warren_replication_faults:fall_back([], Reason, Stack)
    end.

%% limited: whether it has a size limit. aged: whether it has a limit of age. unread: the offset at which its
%% slowest named reader goes on.
-spec describe_start(warren_replication_queues:queue(), pos_integer(), warren_replication_writer:head()) ->
          #{first := pos_integer(), limited := boolean(), aged := boolean(), unread := non_neg_integer()}.
describe_start(#{vhost := Vhost, name := Name}, First, #{next := Next, tracking := Tracking}) ->
    {ok, Record} = rabbit_amqqueue:lookup(rabbit_misc:r(Vhost, queue, Name)),
    Limit = rabbit_queue_type_util:args_policy_lookup(<<"max-length-bytes">>, fun min/2, Record),
    Age = rabbit_queue_type_util:args_policy_lookup(<<"max-age">>, fun(One, _) -> One end, Record),
    Readers = [Stored + 1 || {offset, _} := Stored <- warren_replication_placement:select_clients(Tracking),
                             Stored + 1 >= First],
    #{first => First, limited => Limit =/= undefined, aged => Age =/= undefined,
      unread => lists:min([Next | Readers])}.
