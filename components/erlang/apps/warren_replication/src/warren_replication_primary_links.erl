%% Runs shovels and federation upstreams only while the region is open.
%%
%% Each region that can become primary stores them as templates: parameters of the components
%% `warren-primary-shovel` and `warren-primary-federation-upstream`, which RabbitMQ does not act on. This
%% worker copies a template to RabbitMQ's own component when the region opens, and deletes the copy when it
%% closes.
-module(warren_replication_primary_links).

%% rabbit_registry insists on it, and the compiler does not see RabbitMQ.
-behaviour(rabbit_runtime_parameter).
-compile(nowarn_undefined_behaviour).
-dialyzer(no_undefined_callbacks).

-export([prepare_boot/0, run/1, plan_changes/3]).
-export([validate/5, notify/5, notify_clear/4]).

%% Exchanges start their federation links during the recovery.
-rabbit_boot_step({?MODULE, [{description, "warren's links that follow the primary"},
                             {mfa, {?MODULE, prepare_boot, []}}, {requires, core_initialized},
                             {enables, recovery}]}).

%% The component is RabbitMQ's.
-type key() :: {Vhost :: binary(), Component :: binary(), Name :: binary()}.
-type parameters() :: #{key() => term()}.

-define(PREFIX, "warren-primary-").
-define(UPSTREAM, <<"federation-upstream">>).
-define(COMPONENTS, [<<"shovel">>, ?UPSTREAM]).
-define(ACTOR, <<"warren">>).
%% Keys among an exchange's scratches: RabbitMQ's, and that of the copy.
-define(SUFFIXES, federation).
-define(SAVED_SUFFIXES, warren_federation).
%% Milliseconds.
-define(INTERVAL, 100).
-define(STATUS_TIMEOUT, 1000).
-define(STOP_TIMEOUT, 10_000).

%% A region whose brokers have all stopped may have been replaced meanwhile, so its links must not start.
-spec prepare_boot() -> ok.
prepare_boot() ->
    _ = [rabbit_registry:register(runtime_parameter, <<?PREFIX, Component/binary>>, ?MODULE)
         || Component <- ?COMPONENTS],
    {Running, Templates} = read_parameters(),
    Keys = maps:keys(maps:intersect(Running, Templates)),
    case Keys =:= [] orelse warren_replication_role:is_open_in_other_broker() of
        true -> ok;
        false ->
            save_suffixes(Keys),
            %% Without telling the plugins, which have not started yet. See stop_orphans/1.
            lists:foreach(fun({Vhost, Component, Name}) ->
                                  warren_replication_metadata:delete_parameter(Vhost, Component, Name)
                          end, Keys)
    end.

-spec run(warren_replication_config:config()) -> no_return().
run(Config) ->
    run({unknown, warren_replication_metadata:new(), #{}}, warren_replication_adoption:new(Config)).

-spec run({warren_replication_role:openness(), warren_replication_metadata:position(), parameters()},
          warren_replication_adoption:adoptions()) ->
          no_return().
run({Was, Before, Known}, Adoptions) ->
    Openness = warren_replication_role:read_openness(),
    {Changed, Position} = warren_replication_metadata:detect_change(Before),
    Templates = case Changed orelse Openness =/= Was of
                    true -> apply_templates(Openness);
                    false -> Known
                end,
    Upstreams = #{{Vhost, Name} => Value
                  || Openness =:= open, {Vhost, ?UPSTREAM, Name} := Value <- Templates},
    Updated = warren_replication_adoption:update(Upstreams, Adoptions),
    timer:sleep(?INTERVAL),
    run({Openness, Position, Templates}, Updated).

%% Returns the templates.
-spec apply_templates(warren_replication_role:openness()) -> parameters().
apply_templates(Openness) ->
    {Running, Templates} = read_parameters(),
    {Starting, Stopping} = plan_changes(Openness, Templates, Running),
    save_suffixes(Stopping),
    _ = warren_replication_parallel:map(fun stop_link/1, Stopping, ok),
    _ = Openness =:= closed andalso map_size(Templates) > 0 andalso stop_orphans(Templates),
    %% RabbitMQ stores a parameter and then starts its link. A stored copy counts as running from then on.
    _ = [warren_replication_detached:run(fun() -> start_link(Key, Value) end) || Key := Value <- Starting],
    Templates.

%% Returns the parameters to set, and those to delete. Pure.
-spec plan_changes(warren_replication_role:openness(), parameters(), parameters()) -> {parameters(), [key()]}.
plan_changes(open, Templates, Running) ->
    {#{Key => Value || Key := Value <- Templates, maps:get(Key, Running, none) =/= Value}, []};
plan_changes(closed, Templates, Running) -> {#{}, maps:keys(maps:intersect(Templates, Running))};
plan_changes(unknown, _, _) -> {#{}, []}.

%% The topology job deletes a template before its copy. Read in this order, a removed link never starts again.
-spec read_parameters() -> {Running :: parameters(), Templates :: parameters()}.
read_parameters() ->
    Running = list_parameters(<<>>),
    {Running, list_parameters(<<?PREFIX>>)}.

-spec list_parameters(binary()) -> parameters().
list_parameters(Prefix) ->
    #{{Vhost, Component, Name} => Value
      || Component <- ?COMPONENTS,
         Parameter <- rabbit_runtime_parameters:list_component(<<Prefix/binary, Component/binary>>),
         #{vhost := Vhost, name := Name, value := Value} <- [maps:from_list(Parameter)]}.

%% RabbitMQ's reason for a refusal is not logged, since it may have a URI with its password.
-spec start_link(key(), term()) -> ok.
start_link({Vhost, Component, Name}, Value) ->
    _ = Component =:= ?UPSTREAM andalso copy_suffixes(Vhost, ?SAVED_SUFFIXES, ?SUFFIXES),
    case rabbit_runtime_parameters:set(Vhost, Component, Name, Value, ?ACTOR) of
        ok -> logger:info("warren_replication: started the ~ts ~ts in vhost ~ts", [Component, Name, Vhost]);
        {error_string, _} ->
            logger:warning("warren_replication: RabbitMQ refuses the ~ts ~ts in vhost ~ts",
                           [Component, Name, Vhost])
    end.

-spec stop_link(key()) -> ok.
stop_link({Vhost, Component, Name}) ->
    _ = rabbit_runtime_parameters:clear(Vhost, Component, Name, ?ACTOR),
    logger:info("warren_replication: stopped the ~ts ~ts in vhost ~ts", [Component, Name, Vhost]).

%% A link outlives its parameter if the plugin has missed the deletion: a booting broker has made it, or it
%% timed out while the region had no majority, and took effect later.
-spec stop_orphans(parameters()) -> ok.
stop_orphans(Templates) ->
    Reported = list_reported_links(),
    Deleted = maps:without(maps:keys(list_parameters(<<>>)), Templates),
    Orphans = [Link || {_, Key} = Link <- Reported, is_map_key(Key, Deleted)],
    save_suffixes([Key || {_, Key} <- Orphans]),
    _ = warren_replication_parallel:map(fun stop_orphan/1, Orphans, ok),
    ok.

-spec list_reported_links() -> [{node(), key()}].
list_reported_links() ->
    lists:usort([{Node, {Vhost, <<"shovel">>, Name}}
                 || {Node, Report} <- collect_reports(rabbit_shovel_status),
                    {Vhost, Name} <- [element(1, Report)]]
                ++ [{Node, {Vhost, ?UPSTREAM, Name}}
                    || {Node, Report} <- collect_reports(rabbit_federation_status),
                       #{vhost := Vhost, upstream := Name} <- [maps:from_list(Report)]]).

%% Returns what a plugin reports of its links in each broker that answers.
-spec collect_reports(rabbit_shovel_status | rabbit_federation_status) -> [{node(), term()}].
collect_reports(Module) ->
    Brokers = [Node || Node <- rabbit_nodes:list_members(), lists:member(Node, nodes([this, visible]))],
    Answers = erpc:multicall(Brokers, Module, status, [], ?STATUS_TIMEOUT),
    [{Node, Report} || {Node, {ok, Reports}} <- lists:zip(Brokers, Answers), Report <- Reports].

%% In the link's own broker, because only that one deletes its report.
-spec stop_orphan({node(), key()}) -> ok.
stop_orphan({Node, {Vhost, Component, Name}}) ->
    {ok, Module} = rabbit_registry:lookup_module(runtime_parameter, binary_to_atom(Component)),
    _ = erpc:call(Node, Module, notify_clear, [Vhost, Component, Name, ?ACTOR], ?STOP_TIMEOUT),
    logger:info("warren_replication: stopped the ~ts ~ts in vhost ~ts, which ran without its parameter",
                [Component, Name, Vhost]).

%% A federation link binds its upstream queue through one of two exchanges, A and B. At each start it makes
%% the unused one anew, and then deletes the other. RabbitMQ forgets which is in use with the upstream, and
%% the link might then delete that one first, and miss messages.
-spec save_suffixes([key()]) -> ok.
save_suffixes(Keys) ->
    lists:foreach(fun(Vhost) -> copy_suffixes(Vhost, ?SUFFIXES, ?SAVED_SUFFIXES) end,
                  lists:usort([Vhost || {Vhost, ?UPSTREAM, _} <- Keys])).

-spec copy_suffixes(binary(), atom(), atom()) -> ok.
copy_suffixes(Vhost, From, To) ->
    _ = [rabbit_exchange:update_scratch(Exchange, To, fun(Present) -> merge_suffixes(To, Copied, Present) end)
         || Exchange <- rabbit_exchange:list_names(), element(2, Exchange) =:= Vhost,
            {ok, [_ | _] = Copied} <- [rabbit_exchange:lookup_scratch(Exchange, From)]],
    ok.

%% What RabbitMQ has is newer than the copy.
-spec merge_suffixes(atom(), orddict:orddict(), undefined | orddict:orddict()) -> orddict:orddict().
merge_suffixes(_, Copied, undefined) -> Copied;
merge_suffixes(?SUFFIXES, Copied, Present) -> lists:ukeymerge(1, Present, Copied);
merge_suffixes(?SAVED_SUFFIXES, Copied, Present) -> lists:ukeymerge(1, Copied, Present).

%% A template is valid if the same user could set its copy.
-spec validate(binary(), binary(), binary(), term(), term()) -> term().
validate(Vhost, <<?PREFIX, Component/binary>>, Name, Value, User) ->
    case rabbit_registry:lookup_module(runtime_parameter, binary_to_atom(Component)) of
        {ok, Module} -> Module:validate(Vhost, Component, Name, Value, User);
        {error, _} -> {error, "the plugin of the component ~ts is not enabled", [Component]}
    end.

-spec notify(binary(), binary(), binary(), term(), term()) -> ok.
notify(_, _, _, _, _) -> ok.

-spec notify_clear(binary(), binary(), binary(), term()) -> ok.
notify_clear(_, _, _, _) -> ok.
