%% A restic and a management API that answer as a test says.
-module(warren_backup_fake).

-export([restic/1, http/1, asked/1]).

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
