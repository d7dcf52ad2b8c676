%% Adds what is new in a region's standby copies to its backup.
-module(warren_copies_backup).

-export([with_exporter/4, build_exporter/2]).

%% Runs a function with access to the brokers' streams. Ca: the file that verifies the brokers.
-spec with_exporter(warren_topology_http:client(), map(), string(), fun((warren_backup:exporter()) -> ok)) ->
          ok.
with_exporter(Http, #{<<"host">> := Host, <<"amqps_port">> := Port, <<"copies">> := Copies}, Ca, Use) ->
    warren_backup_user:with_temporary_user(
                  Http, lists:usort([Vhost || #{<<"vhost">> := Vhost} <- Copies]),
                  fun(Login) ->
                          Use(build_exporter(warren_copies_backup_amqp:stream_opener({Host, Port, Ca}, Login),
                                             Copies))
                  end).

-spec build_exporter(warren_copies_backup_stream:open(), [map()]) -> warren_backup:exporter().
build_exporter(Open, Copies) ->
    fun(Before, Directory, Room) ->
            lists:mapfoldl(
              fun({Number, Copy}, Left) ->
                      File = filename:join(Directory, integer_to_list(Number) ++ ".messages"),
                      Part = warren_copies_backup_stream:export(Open, add_position(Copy, Before), File, Left),
                      {Part, Left - maps:get(<<"bytes">>, Part)}
              end, Room, lists:enumerate(Copies))
    end.

%% Adds to a copy the position that the last snapshot has reached.
-spec add_position(map(), [map()]) -> map().
add_position(#{<<"vhost">> := Vhost, <<"stream">> := Stream} = Copy, Before) ->
    Positions = [Position || #{<<"vhost">> := V, <<"stream">> := S, <<"position">> := Position} <- Before,
                             {V, S} =:= {Vhost, Stream}],
    Copy#{<<"position">> => hd(Positions ++ [null])}.
