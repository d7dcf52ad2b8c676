%% Remembers the last configuration with synchronous queues, in memory and on this broker's disk. So they stay
%% synchronous if the plugin's parameter is deleted or spoiled; only one without them ends that.
-module(warren_replication_sync_config).

-export([read/0, recover/0]).
%% Called in other brokers of the region.
-export([read_saved_text/0]).

-type config() :: warren_replication_config:config().

%% Before any listener opens.
-rabbit_boot_step({?MODULE, [{description, "warren's synchronous queues"}, {mfa, {?MODULE, recover, []}},
                             {requires, recovery}, {enables, routing_ready}]}).

%% Milliseconds.
-define(TIMEOUT, 5000).

%% Returns the configuration if it has synchronous queues.
-spec read() -> none | config().
read() ->
    {Known, Last} = case persistent_term:get(?MODULE, none) of
                        none -> load_saved_config();
                        Cached -> Cached
                    end,
    try
        case warren_replication_config:read_text() of
            Text when Text =:= Known; Text =:= not_found -> Last;
            Text -> save_config(Text)
        end
    catch
        _:Reason:Stack -> warren_replication_faults:fall_back(Last, Reason, Stack)
    end.

%% A broker that starts without the parameter and with a new disk takes what another one has saved.
-spec recover() -> ok.
recover() ->
    Others = case read() =:= none andalso not has_parameter() of
                 true -> rabbit_nodes:list_members() -- [node()];
                 false -> []
             end,
    case [Text || {ok, Text} <- erpc:multicall(Others, ?MODULE, read_saved_text, [], ?TIMEOUT)] of
        [Saved | _] -> _ = save_config(Saved), ok;
        [] -> ok
    end.

-spec has_parameter() -> boolean().
has_parameter() ->
    try warren_replication_config:read() =/= none
    catch _:Reason:Stack -> warren_replication_faults:fall_back(false, Reason, Stack)
    end.

%% Raises if no configuration is saved, or one that can't be decoded.
-spec read_saved_text() -> binary().
read_saved_text() ->
    {ok, Text} = file:read_file(locate_file()),
    #{synchronous := #{}} = warren_replication_config:decode(Text),
    Text.

-spec load_saved_config() -> {not_found | binary(), none | config()}.
load_saved_config() ->
    cache_config(try read_saved_text()
                 catch
                     error:{badmatch, {error, enoent}} -> not_found;
                     error:Reason:Stack -> warren_replication_faults:fall_back(not_found, Reason, Stack)
                 end).

-spec save_config(binary()) -> none | config().
save_config(Text) ->
    {_, Config} = cache_config(Text),
    _ = case Config of
            none -> file:delete(locate_file());
            _ -> file:write_file(locate_file(), Text, [sync])
        end,
    Config.

-spec cache_config(Text) -> {Text, none | config()} when Text :: not_found | binary().
cache_config(Text) ->
    Cached = case warren_replication_config:decode(Text) of
                 #{synchronous := #{}} = Config -> {Text, Config};
                 _ -> {Text, none}
             end,
    persistent_term:put(?MODULE, Cached),
    Cached.

-spec locate_file() -> file:filename_all().
locate_file() -> filename:join(rabbit:data_dir(), "warren_synchronous.json").
