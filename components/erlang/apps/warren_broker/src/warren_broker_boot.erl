%% Has RabbitMQ run the boot steps of a module that belongs to no plugin.
-module(warren_broker_boot).

-export([add_to_plugin/2]).

%% RabbitMQ runs only the boot steps of its plugins, so the module is loaded as one of a plugin's.
-spec add_to_plugin(module(), atom()) -> ok | {error, term()}.
add_to_plugin(Module, Plugin) ->
    {ok, [{application, Plugin, Keys}]} = file:consult(code:where_is_file(atom_to_list(Plugin) ++ ".app")),
    Modules = case application:get_key(Plugin, modules) of
                  {ok, Loaded} -> ok = application:unload(Plugin), [Module | Loaded];
                  undefined -> [Module | proplists:get_value(modules, Keys)]
              end,
    application:load({application, Plugin, lists:keystore(modules, 1, Keys, {modules, Modules})}).
