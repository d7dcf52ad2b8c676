%% Reports the streams with messages that have other offsets than at their origin.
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
    Found = lists:sort(lists:flatmap(fun find_mismatch/1, Streams)),
    warren_replication_status:update(streams, #{mismatches => lists:sublist(Found, ?NAMED),
                                                mismatched => length(Found)}),
    timer:sleep(?INTERVAL),
    run(Config).

%% A stream without a leader is named by the regions that can't read it.
-spec find_mismatch(warren_replication_queues:queue()) -> [#{stream := binary(), offset := integer()}].
find_mismatch(#{member := {Writer, _}} = Stream) ->
    timer:sleep(?PAUSE),
    try
        {First, _} = warren_replication_osiris:read_bounds(Writer),
        Name = warren_replication_reasons:describe({text, warren_replication_catalog:format_name(Stream)}),
        case warren_replication_placement:read_mismatch(warren_replication_writer:read_head(Writer)) of
            Last when Last >= First -> [#{stream => Name, offset => Last}];
            _ -> []
        end
    catch
        _:Reason:Stack -> warren_replication_faults:fall_back([], Reason, Stack)
    end.
