%% Reads the region's queues and definitions for a sender, and again only when they change.
-module(warren_replication_catalog).

-export([new/2, refresh/1, has_unnamed/1, describe_region/1, take_export/1,
         exported_until/1, format_name/1]).

-export_type([catalog/0]).

-import(warren_replication_clock, [now_ms/0]).

-type queue() :: warren_replication_queues:queue().
-type time() :: warren_replication_progress:time().

%% unnamed: whether a queue has no id yet. exported: when the export was last known to be true.
-record(catalog, {peer :: binary(), config :: warren_replication_config:config(),
                  position :: warren_replication_metadata:position(),
                  unnamed = false :: boolean(), region = #{} :: map(),
                  export = none :: none | warren_replication_definitions:export(),
                  is_exported = false :: boolean(), is_following = false :: boolean(),
                  exported :: time(), next_export :: time()}).
-opaque catalog() :: #catalog{}.

%% The pause after an export, as a multiple of the time that it took, and in milliseconds at most.
-define(PAUSE, 20).
-define(LONGEST_PAUSE, 2000).
%% Milliseconds.
-define(TIMEOUT, 10_000).

-spec new(binary(), warren_replication_config:config()) -> catalog().
new(Peer, Config) ->
    %% A broker that is behind the others would take their new queues for deleted ones.
    warren_replication_metadata:catch_up(?TIMEOUT),
    #catalog{peer = Peer, config = Config, position = warren_replication_metadata:new(),
             exported = warren_replication_progress:long_ago(), next_export = now_ms()}.

%% Returns the queues if they were read again. It keeps no copy of them, so that any process can run it.
-spec refresh(catalog()) -> {unchanged | #{warren_replication_wire:id() => queue()}, catalog()}.
refresh(#catalog{position = Before, unnamed = Unnamed} = Catalog) ->
    Began = now_ms(),
    case warren_replication_metadata:detect_change(Before) of
        {false, Position} when not Unnamed ->
            {unchanged, export(Began, Catalog#catalog{position = Position})};
        {_, Position} ->
            {Queues, Read} = read_queues(Catalog#catalog{position = Position}),
            {Queues, export(Began, Read)}
    end.

-spec read_queues(catalog()) -> {#{warren_replication_wire:id() => queue()}, catalog()}.
read_queues(#catalog{peer = Peer, config = Config} = Catalog) ->
    All = warren_replication_queues:list(Config),
    Named = [Queue || #{id := <<_/binary>>} = Queue <- All],
    Views = [Stream#{id := <<Id/binary, "-", Lost/binary>>, return => Return}
             || #{id := Id, returns := Returns} = Stream <- Named, {To, Lost, _, _} = Return <- Returns,
                To =:= Peer],
    %% The primary gets each region's messages from that region alone. Its streams have so many producers that
    %% they may have forgotten which messages they have.
    Relay = not lists:member(warren_replication_role:read_primary(), [none, Peer]),
    {#{Id => Queue || #{id := Id} = Queue <- Named ++ Views},
     Catalog#catalog{is_exported = false, unnamed = length(Named) < length(All),
                     region = #{cluster => rabbit_nodes:persistent_cluster_id(), relay => Relay}}}.

-spec export(time(), catalog()) -> catalog().
export(Began, #catalog{config = Config, next_export = Due} = Catalog) ->
    IsFollowing = warren_replication_follower:is_following(Config),
    case Catalog of
        #catalog{is_exported = true, is_following = IsFollowing} -> Catalog#catalog{exported = Began};
        _ when Began < Due -> Catalog;
        _ ->
            {Took, Export} = timer:tc(fun() -> read_export(IsFollowing, Config) end, millisecond),
            Catalog#catalog{export = Export, is_exported = true, is_following = IsFollowing, exported = Began,
                            next_export = now_ms() + min(?LONGEST_PAUSE, ?PAUSE * Took)}
    end.

-spec read_export(boolean(), warren_replication_config:config()) ->
          none | warren_replication_definitions:export().
read_export(IsFollowing, Config) ->
    case warren_replication_definitions:export(Config) of
        #{} = Export when IsFollowing -> Export#{serving := none};
        Export -> Export
    end.

-spec has_unnamed(catalog()) -> boolean().
has_unnamed(#catalog{unnamed = Unnamed}) -> Unnamed.

%% relay: whether the peer gets third regions' messages from this one's streams.
-spec describe_region(catalog()) -> #{cluster := binary(), relay := boolean()}.
describe_region(#catalog{region = Region}) -> Region.

%% Returns the definitions if they were read since the last call.
-spec take_export(catalog()) -> {none | warren_replication_definitions:export(), catalog()}.
take_export(#catalog{export = Export} = Catalog) -> {Export, Catalog#catalog{export = none}}.

-spec exported_until(catalog()) -> time().
exported_until(#catalog{exported = Time}) -> Time.

-spec format_name(#{vhost := binary(), name := binary(), _ => _}) -> binary().
format_name(#{vhost := Vhost, name := Name}) -> <<Vhost/binary, "/", Name/binary>>.
