%% Brings what the stack declares for all regions to a standby that has missed an update.
%%
%% A region exports each of these shared objects once more, under the key [<<"declared">>, Section, Path].
%% Section and path are as in `warren_declared`. The standby lists its
%% copies there too, so that its next topology job deletes those that the stack has dropped since.
-module(warren_replication_declared).

-export([export/4, follow/2]).

-type key() :: warren_replication_definitions:key().
-type objects() :: warren_replication_definitions:objects().
-type config() :: warren_replication_config:config().
-type stored() :: warren_replication_revision:stored().
-type item() :: {Section :: binary(), Path :: binary()}.
%% The value `declared` is that of an object which is missing in its region.
-type shared() :: #{key() => {item(), Value :: term()}}.
-type failure() :: {key(), Reason :: term()}.

-define(ACTOR, <<"warren">>).

%% Record and Items have to be read before Found, which then has all of that revision.
-spec export(stored(), [item()], Found :: objects(), config()) -> objects().
export(#{<<"digest">> := _} = Record, Items, Found, Config) ->
    Shared = select_shared(Items, list_local(Record), Found, Config),
    maps:merge(warren_replication_revision:export(Record),
               #{[<<"declared">>, Section, Path] => Value || _ := {{Section, Path}, Value} <- Shared});
export(_, _, _, _) -> #{}.

-spec list_local(stored()) -> #{key() => []}.
list_local(Record) ->
    #{warren_replication_definitions:to_key(Section, Path) => []
      || Section := Paths <- maps:get(<<"local">>, Record), Path <- Paths}.

-spec select_shared([item()], #{key() => []}, objects(), config()) -> shared().
select_shared(Items, Local, Found, Config) ->
    Limits = read_fenced_users(),
    #{Key => {Item, find_value(Key, Found, Limits)}
      || Item <- Items, Key <- find_shared_key(Item, Local, Config)}.

-spec find_shared_key(item(), #{key() => []}, config()) -> [key()].
find_shared_key({Section, Path}, Local, Config) ->
    [Key || warren_replication_definitions:is_item(Section, Path),
            Key <- [warren_replication_definitions:to_key(Section, Path)], not is_map_key(Key, Local),
            warren_replication_definitions:is_followed(Key, Config)].

%% The agent sets the limits of the declared users that `warren_fence` lists.
-spec find_value(key(), objects(), map()) -> term().
find_value([<<"users">>, Name] = Key, Found, Limits) when is_map_key(Key, Found) ->
    case Limits of
        #{Name := Declared} -> (maps:get(Key, Found))#{limits := Declared, <<"fenced">> => true};
        _ -> (maps:get(Key, Found))#{<<"fenced">> => false}
    end;
find_value(Key, Found, _) -> maps:get(Key, Found, declared).

-spec read_fenced_users() -> #{binary() => map()}.
read_fenced_users() ->
    #{Name => rabbit_data_coercion:to_map(Limits)
      || #{<<"users">> := Users} <- [warren_replication_role:read_parameter(warren_fence)],
         Name := Limits <- rabbit_data_coercion:to_map(Users)}.

%% Copies another region's shared objects if its revision is newer. Returns the changes that have failed.
-spec follow(Theirs :: objects(), config()) -> [failure()].
follow(Theirs, Config) ->
    Record = warren_replication_revision:read(),
    Told = maps:get(warren_replication_revision:key(), Theirs, none),
    try
        maybe
            true ?= warren_replication_revision:can_copy(Record, Told) orelse [],
            [] ?= copy_objects(Theirs, Record, Config),
            %% A replaced queue or exchange has lost its bindings.
            [] ?= copy_objects(Theirs, Record, Config),
            require_unchanged(Record),
            warren_replication_revision:adopt(Record, Told),
            []
        end
    catch
        throw:job_has_begun -> []
    end.

-spec require_unchanged(stored()) -> true.
require_unchanged(Record) -> warren_replication_revision:read() =:= Record orelse throw(job_has_begun).

%% Nothing is deleted in a region that waits for its job anyway: the object may be one of its local ones now.
-spec copy_objects(objects(), stored(), config()) -> [failure()].
copy_objects(Theirs, Record, Config) ->
    Local = list_local(Record),
    Found = warren_replication_definitions:list_present(),
    Wanted = #{Key => {{Section, Path}, Value}
               || [<<"declared">>, Section, Path] := Value <- Theirs,
                  Key <- find_shared_key({Section, Path}, Local, Config), not is_administrator(Key, Found)},
    Before = warren_replication_definitions:read_items(),
    Own = select_shared(Before, Local, Found, Config),
    Stale = case warren_replication_revision:has_local_objects(
                   Record, maps:get(warren_replication_revision:key(), Theirs)) of
                true -> maps:without(maps:keys(Wanted), Own);
                false -> #{}
            end,
    Items = lists:usort(Before ++ [Item || _ := {Item, _} <- Wanted]),
    Dropped = [Key || Key := _ <- Stale, maps:get(Key, Theirs, declared) =:= declared],
    Changes = warren_replication_follower:plan_changes(follow, select_values(Wanted), Dropped,
                                                       maps:merge(Found, select_values(Own))),
    write_items(Items, Record),
    maybe
        [] ?= lists:flatmap(fun(Change) -> apply_change(Change, Record) end,
                            [Put || {_, _, _} = Put <- Changes]),
        [] ?= delete_in_order([{delete_if_empty, Key} || {delete, Key} <- Changes], Record),
        write_fenced_users(Wanted, Stale, Record),
        write_items(Items -- [Item || _ := {Item, _} <- Stale], Record),
        []
    end.

-spec is_administrator(key(), Found :: objects()) -> boolean().
is_administrator([<<"users">>, Name] = Key, Found) ->
    not is_map_key(Key, Found) andalso rabbit_auth_backend_internal:exists(Name);
is_administrator(_, _) -> false.

%% Returns the objects that exist in their region.
-spec select_values(shared()) -> objects().
select_values(Shared) -> #{Key => Value || Key := {_, Value} <- Shared, Value =/= declared}.

%% A queue that still holds messages keeps its policy and its dead-letter exchange.
-spec delete_in_order([warren_replication_objects:change()], stored()) -> [failure()].
delete_in_order([], _) -> [];
delete_in_order([Change | Later], Record) ->
    maybe
        [] ?= apply_change(Change, Record),
        delete_in_order(Later, Record)
    end.

-spec apply_change(warren_replication_objects:change(), stored()) -> [failure()].
apply_change(Change, Record) ->
    require_unchanged(Record),
    case {Change, warren_replication_objects:change(Change)} of
        {_, ok} -> [];
        {{delete_if_empty, Key}, {error, holds_messages}} -> [{Key, still_used}];
        {_, {error, Reason}} -> [{element(2, Change), Reason}]
    end.

-spec write_items([item()], stored()) -> ok.
write_items(Items, Record) ->
    require_unchanged(Record),
    case lists:usort(warren_replication_definitions:read_items()) of
        Items -> ok;
        _ -> write_parameter(warren_declared, maps:groups_from_list(fun({Section, _}) -> Section end,
                                                                    fun({_, Path}) -> Path end, Items))
    end.

%% The agent then lets a copied user in when the region opens.
-spec write_fenced_users(Wanted :: shared(), Stale :: shared(), stored()) -> ok.
write_fenced_users(Wanted, Stale, Record) ->
    Before = read_fenced_users(),
    Values = select_values(Wanted),
    Others = maps:without([Name || [<<"users">>, Name] := _ <- maps:merge(Stale, Values)], Before),
    Users = maps:merge(Others, #{Name => Limits || [<<"users">>, Name] := User <- Values,
                                                   #{<<"fenced">> := true, limits := Limits} <- [User]}),
    require_unchanged(Record),
    case warren_replication_role:read_parameter(warren_fence) of
        #{} = Fence when Users =/= Before -> write_parameter(warren_fence, Fence#{<<"users">> => Users});
        _ -> ok
    end.

%% In the form that the management API stores.
-spec write_parameter(atom(), map()) -> ok.
write_parameter(Name, Value) -> ok = rabbit_runtime_parameters:set_global(Name, maps:to_list(Value), ?ACTOR).
