%% What standby copies add to the agent's workers, pages and heartbeats. Only warren_agent_copies calls it.
-module(warren_copies).

-export([list_workers/0, describe/3, list_sizes/0, fill_heartbeat/3]).

-spec list_workers() -> [{module(), pos_integer()}].
list_workers() ->
    [{warren_copies_completeness, 1000}, {warren_copies_replay, 500}, {warren_copies_sizes, 30_000}].

-spec describe(warren_agent_config:config(), map(), integer()) -> #{copies := [map()], marks := [map()]}.
describe(Config, Cached, Now) ->
    #{copies => warren_copies_completeness:assess_copies(Config, Cached),
      marks => watermark_rows(Config, Cached, Now)}.

%% The watermarks of other regions' queues, as heartbeats brought them.
-spec watermark_rows(warren_agent_config:config(), map(), integer()) -> [map()].
watermark_rows(Config, Cached, Now) ->
    lists:usort([#{source => Source, vhost => Vhost, queue => Queue, mark => Watermark,
                   age => max(0, Now - maps:get(Queue, SentAt))}
                 || #{source := Source, vhost := Vhost, stream := Stream, queues := Queues}
                        <- warren_agent_config:local_copies(Config),
                    #{{beat, {Vhost, Stream}, Source} := #{marks := Watermarks, sent_at := SentAt}}
                        <- [Cached],
                    Queue <- Queues, #{Queue := Watermark} <- [Watermarks]]).

-spec list_sizes() -> [map()].
list_sizes() -> warren_agent_worker:last_measurement(warren_copies_sizes, []).

%% Returns the watermarks of the queues that a route's copied messages may be for, and the exchanges whose
%% copy has a gap.
-spec fill_heartbeat({binary(), binary(), binary()}, warren_agent_config:config(), map()) -> map().
fill_heartbeat({Vhost, Exchange, Key}, #{region := Region, copies := Copies}, Watermarks) ->
    Carried = [Copy || #{source := Source, vhost := In, outbound := Outbound} = Copy <- Copies,
                       {Source, In, Outbound, <<>>} =:= {Region, Vhost, Key, Exchange}],
    Measured = #{Queue => maps:get({watermark, {Vhost, Queue}}, Watermarks, #{})
                 || #{queues := Queues} <- Carried, Queue <- Queues},
    Fields = #{marks => #{Queue => Time || Queue := #{time := Time} <- Measured, is_integer(Time)},
               holes => [Copied || #{exchange := Copied, holes := Holes} <- Carried,
                                   #{{watermark, {Vhost, Holes}} := #{empty := false}} <- [Watermarks]]},
    case #{Queue => Length || Queue := #{length := Length} <- Measured} of
        Lengths when map_size(Lengths) > 0 -> Fields#{lengths => Lengths};
        _ -> Fields
    end.
