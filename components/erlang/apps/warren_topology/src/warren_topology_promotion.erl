%% A promotion that an update declares. The promotion's job in the new primary ends when that region is open,
%% or fails with the epoch to write. That job or the region's, whichever comes first, announces the promotion
%% and writes the roles.
%%
%% The global parameter `warren_update` has a JSON text of version 1. pending: the epoch that an update has
%% raised, until its primary is open. held: whether that primary stays closed until the update has applied all
%% vhosts and links there. applied: the last epoch at which an update has done so in this region as primary.
-module(warren_topology_promotion).

-export([announce/2, complete/2, is_pending/1, is_urgent/1]).

-type client() :: warren_topology_http:client().
-type fields() :: #{binary() => json:decode_value()}.

-define(NAME, "warren_update").

%% Checks, two seconds apart: three minutes.
-define(ATTEMPTS, 90).

-spec announce(client(), warren_topology_document:document()) -> ok.
announce(Client, Document) ->
    _ = [write(Client, #{<<"pending">> => Epoch, <<"held">> => is_map_key(<<"awaits_owners">>, Fence)})
         || #{<<"name">> := <<"warren_fence">>, <<"value">> := #{<<"epoch">> := Epoch} = Fence}
                <- warren_topology_document:section(<<"global_parameters">>, Document),
            #{<<"epoch">> := Before} <- [read_parameter(Client, "warren_fence")], Epoch > Before],
    ok.

%% Says whether the region may stay closed until the jobs of all owners have ended.
-spec is_pending(client()) -> boolean().
is_pending(Client) ->
    case {read(Client), read_parameter(Client, "warren_role")} of
        {#{<<"pending">> := Epoch}, #{<<"epoch">> := Epoch}} -> true;
        _ -> false
    end.

%% Says whether an update promotes a region, or a region is lost.
-spec is_urgent(client()) -> boolean().
is_urgent(Client) ->
    case {read(Client), read_parameter(Client, "warren_fence")} of
        {#{<<"pending">> := Epoch}, _} when is_integer(Epoch) -> true;
        {_, #{<<"lost">> := [_ | _]}} -> true;
        _ -> false
    end.

%% Declared: as `components/roles/promotion.py` writes it. Roles that an earlier update has declared may
%% have been overtaken by a command or a vote. That fails the job only if the present primary is lost.
-spec complete(client(), Declared :: fields()) -> ok.
complete(Client, #{<<"epoch">> := Epoch, <<"lost">> := Lost} = Declared) ->
    declare_roles(Client, Declared, read_parameter(Client, "warren_fence")),
    IsPending = maps:get(<<"pending">>, read(Client), none) =:= Epoch,
    #{<<"epoch">> := Live} = Role = await_role(Client, Declared, ?ATTEMPTS),
    IsLost = lists:member(maps:get(<<"primary">>, Role, none), Lost),
    case is_as_declared(Role, Declared) of
        true ->
            write(Client, #{<<"applied">> => Live}),
            _ = IsPending andalso await_open(Client, Declared, ?ATTEMPTS),
            write(Client, #{<<"pending">> => null, <<"applied">> => Live});
        false when IsPending; IsLost -> refuse_epoch(Role, Declared);
        false -> warren_topology_log:note("NOTE: ~ts, and stay so", [describe_role(Role)])
    end.

-spec declare_roles(client(), Declared :: fields(), Fence :: none | json:decode_value()) -> ok.
declare_roles(Client, #{<<"primary">> := Primary, <<"epoch">> := Epoch, <<"lost">> := Lost},
              #{<<"epoch">> := Before, <<"users">> := Users} = Fence) when Epoch > Before ->
    Roles = case Fence of
                #{<<"taken">> := _} -> #{taken => maps:from_keys(Lost, Primary)};
                _ -> #{primary => Primary}
            end,
    Limits = #{Name => as_object(Own) || Name := Own <- as_object(Users)},
    write(Client, #{<<"pending">> => Epoch, <<"held">> => false}),
    warren_topology_http:write(Client, "/api/global-parameters/warren_fence",
                               #{name => <<"warren_fence">>,
                                 value => Roles#{epoch => Epoch, lost => Lost, users => Limits}});
declare_roles(_, _, _) -> ok.

%% The broker returns an object without members as an empty list.
-spec as_object(fields() | []) -> fields().
as_object([]) -> #{};
as_object(Object) -> Object.

-spec is_as_declared(fields(), fields()) -> boolean().
is_as_declared(#{<<"primary">> := Primary}, #{<<"primary">> := Region}) -> Primary =:= Region;
is_as_declared(#{<<"taken">> := Taken}, #{<<"lost">> := Lost}) ->
    lists:sort(maps:keys(as_object(Taken))) =:= Lost.

-spec refuse_epoch(fields(), fields()) -> no_return().
refuse_epoch(#{<<"epoch">> := Live} = Role, #{<<"primary">> := Region, <<"epoch">> := Epoch}) ->
    warren_topology_log:fail("to promote ~ts, write epoch ~b and run up again. Epoch ~b has promoted nobody, "
                             "since ~ts. To keep those roles, write them instead.",
                             [Region, Live + 1, Epoch, describe_role(Role)]).

-spec describe_role(fields()) -> unicode:chardata().
describe_role(#{<<"epoch">> := Epoch} = Role) ->
    ["the regions are at epoch ", integer_to_binary(Epoch)
     | [[" with ", Primary, " as primary"] || #{<<"primary">> := Primary} <- [Role]]].

-spec await_role(client(), fields(), pos_integer()) -> fields().
await_role(Client, #{<<"epoch">> := Epoch} = Declared, Attempts) ->
    case read_parameter(Client, "warren_role") of
        #{<<"epoch">> := Live} = Role when Live >= Epoch -> Role;
        _ when Attempts =:= 1 -> fail_closed(Declared, "its agents have not stored the new roles");
        _ ->
            warren_topology_http:pause(Client),
            await_role(Client, Declared, Attempts - 1)
    end.

-spec await_open(client(), fields(), pos_integer()) -> ok.
await_open(Client, #{<<"primary">> := Region, <<"port">> := Port} = Declared, Attempts) ->
    case warren_topology_http:get_page(Client, Port, "/primary") of
        {200, _} -> warren_topology_log:info("~ts is open to applications, and confirms messages", [Region]);
        {503, Why} when Attempts =:= 1 -> fail_closed(Declared, string:trim(Why));
        Other when Attempts =:= 1 -> fail_closed(Declared, warren_topology_log:describe_answer(Other));
        _ ->
            warren_topology_http:pause(Client),
            %% A region that was away may hear of a later promotion only now.
            Role = await_role(Client, Declared, Attempts),
            _ = is_as_declared(Role, Declared) orelse refuse_epoch(Role, Declared),
            await_open(Client, Declared, Attempts - 1)
    end.

-spec fail_closed(fields(), unicode:chardata()) -> no_return().
fail_closed(#{<<"primary">> := Region}, Why) ->
    warren_topology_log:fail("~ts does not serve applications after three minutes (~ts). Do what `warren "
                             "status` says, and run up again.", [Region, Why]).

-spec read(client()) -> fields().
read(Client) ->
    case read_parameter(Client, ?NAME) of
        <<Text/binary>> -> json:decode(Text);
        _ -> #{}
    end.

-spec write(client(), Changes :: fields()) -> ok.
write(Client, Changes) ->
    Text = iolist_to_binary(json:encode(maps:merge(read(Client), Changes#{<<"v">> => 1}))),
    warren_topology_http:write(Client, "/api/global-parameters/" ?NAME, #{name => <<?NAME>>, value => Text}).

-spec read_parameter(client(), string()) -> none | json:decode_value().
read_parameter(Client, Name) ->
    maps:get(<<"value">>, warren_topology_http:read(Client, "/api/global-parameters/" ++ Name, #{}), none).
