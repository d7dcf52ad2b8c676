%% Lets the topology job change permissions without closing connections, as a part of the management API:
%%
%%   PUT /api/warren/permissions   a list like that of the definitions; for administrators
%%
%% From RabbitMQ 4.3.9 on, an import closes a user's connections at any change of its permission, even one
%% that only adds a queue's name. The job itself closes those that lose a right (warren_topology_narrowed).
-module(warren_broker_permissions).

%% RabbitMQ finds its extensions by this attribute. Its code is not there when this is compiled.
-behaviour(rabbit_mgmt_extension).
-compile(nowarn_undefined_behaviour).
-dialyzer([no_behaviours, no_undefined_callbacks]).

-export([start/0, dispatcher/0, web_ui/0]).
%% Callbacks of cowboy_rest.
-export([init/2, allowed_methods/2, is_authorized/2, content_types_accepted/2, accept_content/2]).

%% Positions in #context{} and #user{}. Not every image has RabbitMQ's header files.
-define(USER, 2).
-define(USERNAME, 2).

-spec start() -> ok | {error, term()}.
start() -> warren_broker_boot:add_to_plugin(?MODULE, rabbitmq_management).

-spec dispatcher() -> [{string(), module(), []}].
dispatcher() -> [{"/warren/permissions", ?MODULE, []}].

-spec web_ui() -> [].
web_ui() -> [].

-spec init(map(), []) -> {cowboy_rest, map(), tuple()}.
init(Request, State) -> rabbit_mgmt_wm_permission:init(Request, State).

-spec allowed_methods(map(), tuple()) -> {[binary()], map(), tuple()}.
allowed_methods(Request, Context) -> {[<<"PUT">>], Request, Context}.

-spec is_authorized(map(), tuple()) -> {term(), map(), tuple()}.
is_authorized(Request, Context) -> rabbit_mgmt_util:is_authorized_admin(Request, Context).

-spec content_types_accepted(map(), tuple()) -> {list(), map(), tuple()}.
content_types_accepted(Request, Context) -> {[{'*', accept_content}], Request, Context}.

%% The import that follows creates the permissions of new users and vhosts, and names what is invalid.
-spec accept_content(map(), tuple()) -> {true, map(), tuple()}.
accept_content(Request, Context) ->
    {ok, Body, Read} = rabbit_mgmt_util:read_complete_body(Request),
    Actor = element(?USERNAME, element(?USER, Context)),
    _ = [try rabbit_auth_backend_internal:set_permissions(User, Vhost, Configure, Write, Get, Actor)
         catch throw:{error, _} -> left_to_the_import
         end
         || #{<<"user">> := User, <<"vhost">> := Vhost, <<"configure">> := Configure, <<"write">> := Write,
              <<"read">> := Get} <- rabbit_json:decode(Body),
            is_changed(User, Vhost, [{configure, Configure}, {write, Write}, {read, Get}])],
    {true, Read, Context}.

-spec is_changed(binary(), binary(), [{atom(), binary()}]) -> boolean().
is_changed(User, Vhost, Wanted) ->
    rabbit_auth_backend_internal:exists(User) andalso rabbit_vhost:exists(Vhost)
        andalso case rabbit_auth_backend_internal:list_user_vhost_permissions(User, Vhost) of
                    [Present] -> Wanted -- Present =/= [];
                    [] -> false
                end.
