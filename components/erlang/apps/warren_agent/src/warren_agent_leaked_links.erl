%% Closes the connections that other regions' federation links have left behind.
%%
%% A link that is stopped while it starts leaves its connection open (rabbit_federation_link_util,
%% start_conn_ch). Its consumer then takes up to `prefetch` messages, and holds them until the consumer
%% timeout, half an hour, while the next link reports that it runs. A link has one connection, named after its
%% upstream and policy, and each federated exchange or queue has a policy of its own. So only the newest
%% connection of a name is in use.
-module(warren_agent_leaked_links).

-behaviour(warren_agent_worker).

-export([start/1, tick/2, close_leaked/2]).

-type broker() :: warren_agent_broker:broker().
%% The user, the vhost and the name of a link's connection, and when it began. other: any other connection,
%% or one that was told to close. One that hangs would leave a waiting process behind for each request.
-type description() :: {Link :: {binary(), binary(), binary()}, integer()} | other.
-type state() :: #{pid() => description()}.

-define(NAME, "^Federation link \\(upstream: .*, policy: warren\\.").
-define(REASON, "its federation link has started again").

-spec start(warren_agent_worker:context()) -> state().
start(_) -> #{}.

-spec tick(state(), warren_agent_worker:context()) -> state().
tick(Known, #{broker := Broker}) ->
    #{region := Region, links := Links} = warren_agent_config:current(),
    Outgoing = [Link || #{from := From, kind := Kind} = Link <- Links, From =:= Region,
                        lists:member(Kind, [<<"federation">>, <<"queue-federation">>])],
    case Outgoing =/= [] andalso warren_agent_node:is_active() of
        true -> close_leaked(Broker, Known);
        false -> #{}
    end.

%% Known: the last call's result.
-spec close_leaked(broker(), state()) -> state().
close_leaked(Broker, Known) ->
    case list_connections(Broker) of
        {ok, Connections} ->
            Now = #{Pid => case Known of #{Pid := Earlier} -> Earlier; _ -> describe(Broker, Pid) end
                    || Pid <- Connections},
            Starts = maps:groups_from_list(fun({Link, _}) -> Link end, fun({_, Began}) -> Began end,
                                           [One || _ := {_, _} = One <- Now]),
            Leaked = [Pid || Pid := {Link, Began} <- Now, Began < lists:max(maps:get(Link, Starts))],
            lists:foreach(fun(Pid) -> close(Broker, Pid, maps:get(Pid, Now)) end, Leaked),
            maps:merge(maps:filter(fun(_, One) -> One =/= unknown end, Now), maps:from_keys(Leaked, other));
        {error, Reason} ->
            warren_agent_log:throttled(?MODULE, "the connections of links are unknown: ~ts",
                                       [warren_agent_reasons:describe(Reason)]),
            Known
    end.

-spec list_connections(broker()) -> warren_agent_broker:answer([pid()]).
list_connections(Broker) ->
    maybe
        {ok, Users} ?= warren_agent_broker:call(Broker, rabbit_auth_backend_internal, list_users, []),
        Names = [Name || User <- Users, {user, <<"link:", _/binary>> = Name} <- User],
        {ok, Tracked} ?=
            warren_agent_broker:call_each(Broker, {rabbit_connection_tracking, list_of_user}, Names),
        {ok, [Part || One <- lists:append(Tracked), Part <- tuple_to_list(One), is_pid(Part)]}
    end.

-spec describe(broker(), pid()) -> description() | unknown.
describe(Broker, Pid) ->
    Keys = [user, vhost, connected_at, client_properties],
    case warren_agent_broker:call(Broker, rabbit_networking, connection_info, [Pid, Keys]) of
        {ok, [{user, User}, {vhost, Vhost}, {connected_at, Began}, {client_properties, Properties}]} ->
            case [Name || {<<"connection_name">>, _, Name} <- Properties,
                          re:run(Name, ?NAME, [{capture, none}]) =:= match] of
                [Name] -> {{User, Vhost, Name}, Began};
                _ -> other
            end;
        _ -> unknown
    end.

-spec close(broker(), pid(), description()) -> ok.
close(Broker, Pid, {{User, _, Name}, _}) ->
    warren_agent_log:info("closes a connection that ~ts has left behind: ~ts", [User, Name]),
    warren_agent_broker:cast(Broker, rabbit_networking, close_connection, [Pid, ?REASON]).
