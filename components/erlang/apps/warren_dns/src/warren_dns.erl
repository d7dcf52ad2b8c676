%% Points the global name at the primary: polls all regions in parallel, and serves the zone that leads to the
%% one that is primary.
%%
%% Arguments of erl after -extra: the directory of the configuration, and that of the served zone. Each turn
%% writes a file `alive` there; a probe deletes it, and checks that it comes back.
-module(warren_dns).

-export([start/0, main/2, follow_primary/3, run_poll/2]).

%% Milliseconds between two polls of a region. It is shorter while no region is primary, since applications
%% wait then.
-define(INTERVAL, 1000).
-define(SHORT_INTERVAL, 500).
%% Milliseconds after which a region that has not answered is not primary, as far as is known.
-define(POLL_TIMEOUT, 2000).

-type ask() :: fun((warren_dns_question:endpoint()) -> warren_dns_choice:answer()).
%% answers: the last of each region; asked: the polls under way.
-type state() :: #{answers := #{warren_dns_choice:region() => warren_dns_choice:answer()},
                   asked := #{reference() => warren_dns_choice:region()}}.

%% Called by `erl -s warren_dns`.
-spec start() -> ok.
start() ->
    [ConfigDir, ServedDir] = init:get_plain_arguments(),
    {ok, _} = application:ensure_all_started([inets, ssl]),
    _ = spawn(?MODULE, main, [ConfigDir, ServedDir]),
    ok.

%% Any failure ends the process, and the container's shell starts it again.
-spec main(file:filename(), file:filename()) -> no_return().
main(ConfigDir, ServedDir) ->
    Authority = filename:join(ConfigDir, "ca.crt"),
    try
        follow_primary(ConfigDir, ServedDir,
                       fun(Endpoint) -> warren_dns_question:ask_region(Endpoint, Authority) end)
    catch
        Class:Why:Stack ->
            log("ended: ~tp:~tp at ~tp", [Class, Why, lists:sublist(Stack, 3)]),
            halt(1)
    end.

-spec follow_primary(file:filename(), file:filename(), ask()) -> no_return().
follow_primary(ConfigDir, ServedDir, Ask) ->
    _ = self() ! turn,
    follow_primary(ConfigDir, ServedDir, Ask, #{answers => #{}, asked => #{}}).

-spec follow_primary(file:filename(), file:filename(), ask(), state()) -> no_return().
follow_primary(ConfigDir, ServedDir, Ask, #{answers := Answers, asked := Pending} = State) ->
    #{regions := Regions} = Declared = warren_dns_zone:read_declared(ConfigDir),
    receive
        turn ->
            Next = case [Region || Region := {primary, _} <- Answers] of
                       [] -> ?SHORT_INTERVAL;
                       _ -> ?INTERVAL
                   end,
            _ = erlang:send_after(Next, self(), turn),
            ok = file:write_file(filename:join(ServedDir, "alive"), <<>>),
            %% One that has not answered yet is not asked again.
            New = #{start_poll(Ask, Endpoint) => Region
                    || Region := Endpoint <- maps:without(maps:values(Pending), Regions)},
            follow_primary(ConfigDir, ServedDir, Ask, State#{asked := maps:merge(Pending, New)});
        {'DOWN', Monitor, process, _, Why} when is_map_key(Monitor, Pending) ->
            {Region, Left} = maps:take(Monitor, Pending),
            Latest = maps:with(maps:keys(Regions), Answers#{Region => exit_to_answer(Why)}),
            %% No zone is served until every region has answered or timed out: a name server that starts after
            %% a failover would otherwise lead to the region that is gone.
            _ = map_size(Latest) =:= map_size(Regions)
                andalso update_zone(Latest, Declared, ConfigDir, ServedDir),
            follow_primary(ConfigDir, ServedDir, Ask, State#{answers := Latest, asked := Left})
    end.

-spec start_poll(ask(), warren_dns_question:endpoint()) -> reference().
start_poll(Ask, Endpoint) ->
    {Process, Monitor} = spawn_monitor(?MODULE, run_poll, [Ask, Endpoint]),
    {ok, _} = timer:kill_after(?POLL_TIMEOUT, Process),
    Monitor.

%% The entry point of a process that exits with the region's answer.
-spec run_poll(ask(), warren_dns_question:endpoint()) -> no_return().
run_poll(Ask, Endpoint) -> exit({answer, Ask(Endpoint)}).

-spec exit_to_answer(term()) -> warren_dns_choice:answer().
exit_to_answer({answer, Answer}) -> Answer;
exit_to_answer(_) -> no.

-spec update_zone(#{warren_dns_choice:region() => warren_dns_choice:answer()}, warren_dns_zone:declared(),
                  file:filename(), file:filename()) -> ok.
update_zone(Answers, Declared, ConfigDir, ServedDir) ->
    Region =
        warren_dns_choice:choose_region(warren_dns_zone:read_current_region(ServedDir, Declared), Answers),
    case warren_dns_zone:serve_zone(Region, ConfigDir, ServedDir) of
        true -> log("the global name leads to ~ts", [Region]);
        false -> ok
    end.

-spec log(io:format(), [term()]) -> ok.
log(Format, Arguments) ->
    Time = calendar:system_time_to_rfc3339(erlang:system_time(second), [{offset, "Z"}]),
    io:put_chars([Time, " ", io_lib:format(Format, Arguments, [{chars_limit, 2000}]), "\n"]).
