%% A stream, a restic and a management API that answer as a test says.
-module(warren_backup_fake).

-export([stream/1, restic/1, http/1, asked/1, copy/0]).

%% Items: bodies of applications' messages, or {Time, Watermark} of heartbeats; their offsets count from 1.
stream(Items) ->
    All = [message(Offset, Item) || {Offset, Item} <- lists:enumerate(Items)],
    fun(_, _, From, Read) ->
            Start = case From of first -> 1; last -> length(All); _ -> From end,
            put(left, [Message || #{offset := Offset} = Message <- All, Offset >= Start]),
            Read(fun(_) ->
                         case get(left) of
                             [] -> idle;
                             [Next | Left] -> put(left, Left), Next
                         end
                 end)
    end.

message(Offset, {Time, Watermark}) ->
    Body = iolist_to_binary(json:encode(#{v => 1, time => Time, marks => #{work => Watermark}})),
    (message(Offset, Body))#{type := <<"warren.heartbeat">>};
message(Offset, replay) -> (message(Offset, <<"{}">>))#{type := <<"warren.replay">>};
message(Offset, Body) ->
    #{offset => Offset, key => <<"a.b">>, type => undefined, properties => <<0:16>>, body => Body}.

copy() -> #{<<"vhost">> => <<"shop">>, <<"stream">> => <<"copy">>, <<"position">> => null}.

%% Answers: by command.
restic(Answers) ->
    _ = asked(restic),
    fun([Command | _] = Arguments, _) ->
            self() ! {restic, lists:map(fun iolist_to_binary/1, Arguments)},
            maps:get(Command, Answers, {0, <<"[]">>})
    end.

%% Objects: by path, without its query.
http(Objects) ->
    _ = asked(http),
    Send = fun(get, Path, _) ->
                   case maps:get(hd(string:split(Path, "?")), Objects, []) of
                       unavailable -> {503, <<"no_leader">>};
                       Object -> {200, iolist_to_binary(json:encode(Object))}
                   end;
              (Method, Path, _) ->
                   self() ! {http, {Method, Path}},
                   {204, <<>>}
           end,
    warren_topology_http:new_client("", Send, 0).

asked(Whom) -> receive {Whom, What} -> [What | asked(Whom)] after 0 -> [] end.
