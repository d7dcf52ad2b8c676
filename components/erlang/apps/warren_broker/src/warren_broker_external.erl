%% The SASL mechanism EXTERNAL, offered only to a peer that has presented a certificate.
%%
%% RabbitMQ's plugin offers it on every TLS connection, and several clients then prefer it to their password.
%% The plugin still does the login, and a broker that starts without this module has the plugin's own offer.
-module(warren_broker_external).

-behaviour(rabbit_auth_mechanism).

-export([start/0]).
-export([description/0, should_offer/1, init/1, handle_response/2]).

-define(PLUGIN, rabbitmq_auth_mechanism_ssl).

-rabbit_boot_step({?MODULE,
                   [{description, "EXTERNAL only for peers with a certificate"},
                    {mfa, {rabbit_registry, register, [auth_mechanism, <<"EXTERNAL">>, ?MODULE]}},
                    {requires, rabbit_auth_mechanism_ssl},
                    {enables, kernel_ready}]}).

-spec start() -> ok | {error, term()}.
start() -> warren_broker_boot:add_to_plugin(?MODULE, ?PLUGIN).

-spec description() -> proplists:proplist().
description() -> rabbit_auth_mechanism_ssl:description().

-spec should_offer(rabbit_net:socket()) -> boolean().
should_offer(Socket) ->
    case rabbit_net:peercert(Socket) of
        {ok, _} -> true;
        _ -> false
    end.

-spec init(rabbit_net:socket()) -> term().
init(Socket) -> rabbit_auth_mechanism_ssl:init(Socket).

-spec handle_response(binary(), term()) -> term().
handle_response(Response, State) -> rabbit_auth_mechanism_ssl:handle_response(Response, State).
