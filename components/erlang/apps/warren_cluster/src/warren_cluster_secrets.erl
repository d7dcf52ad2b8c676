%% Gives a running broker a new cookie or new certificates.
-module(warren_cluster_secrets).

-export([has_cookie/1, install_cookie/1, restart_links/0, reload_certificates/0]).

-spec has_cookie(binary()) -> boolean().
has_cookie(Text) -> atom_to_binary(erlang:get_cookie()) =:= Text.

%% Gives this node, its agent and its CLI tools the cookie. Erlang checks a cookie only when nodes connect,
%% so the cluster stays together. An agent that does not run reads the file when it starts.
-spec install_cookie(binary()) -> [].
install_cookie(Text) ->
    [_, Host] = string:split(atom_to_list(node()), "@"),
    Cookie = binary_to_atom(Text),
    _ = Cookie =:= erlang:get_cookie() orelse replace_cookie(Text),
    _ = rpc:call(list_to_atom("warden@" ++ Host), erlang, set_cookie, [Cookie], 30000),
    [].

-spec replace_cookie(binary()) -> ok.
replace_cookie(Text) ->
    File = filename:join(os:getenv("HOME", ""), ".erlang.cookie"),
    ok = file:write_file(File ++ ".new", Text),
    ok = file:change_mode(File ++ ".new", 8#600),
    %% RabbitMQ also encrypts the URIs of links with the cookie (rabbit_prelaunch_dist.erl).
    ok = credentials_obfuscation:set_fallback_secret(atom_to_binary(erlang:get_cookie())),
    ok = credentials_obfuscation:set_secret(Text),
    true = erlang:set_cookie(binary_to_atom(Text)),
    ok = file:rename(File ++ ".new", File).

%% Restarts the cluster's shovels and federation links, so that their URIs are encrypted with the new cookie.
%% A shovel that moves to a restarted broker could otherwise never connect again.
-spec restart_links() -> [].
restart_links() ->
    _ = [ok = rabbit_shovel_dyn_worker_sup_sup:adjust({Vhost, Name}, Definition)
         || Shovel <- rabbit_runtime_parameters:list_component(<<"shovel">>),
            #{vhost := Vhost, name := Name, value := Definition} <- [maps:from_list(Shovel)]],
    _ = rabbit_runtime_parameters:list_component(<<"federation-upstream">>) =:= []
        orelse rabbit_federation_parameters:adjust(everything),
    [].

%% Erlang would read the files again only within two minutes. Inter-node TLS has a cache of its own.
-spec reload_certificates() -> [].
reload_certificates() ->
    ok = ssl:clear_pem_cache(),
    _ = is_pid(whereis(ssl_pem_cache_dist))
        andalso gen_server:call(ssl_pem_cache_dist, {unconditionally_clear_pem_cache, self()}),
    [].
