%% Has RabbitMQ run the boot steps of a module that belongs to no plugin.
-module(warren_broker_boot).

-export([add_to_plugin/2]).

%% RabbitMQ runs only the boot steps of its plugins, so the module is loaded as one of a plugin's. A plugin is
%% loaded once, and so takes one such module.
-spec add_to_plugin(module(), atom()) -> ok | {error, term()}.
add_to_plugin(Module, Plugin) ->
    {ok, [{application, Plugin, Keys}]} = file:consult(code:where_is_file(atom_to_list(Plugin) ++ ".app")),
    Modules = [Module | proplists:get_value(modules, Keys)],
    application:load({application, Plugin, lists:keystore(modules, 1, Keys, {modules, Modules})}).
