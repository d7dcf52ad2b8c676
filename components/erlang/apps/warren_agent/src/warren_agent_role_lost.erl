%% The regions that a person has declared lost, and that have been silent since. Without dr.automatic, a
%% primary whose brokers have all restarted does not wait for them (warren_agent_role).
%%
%% The stack declares them in dr.lost, and `warren failover` in its request. A region that is heard again may
%% be promoted, so its declarations end for good. The brokers store which have ended.
-module(warren_agent_role_lost).

-export([read/2, end_declarations/3, list_regions/1, store/3]).

-export_type([declarations/0]).

%% all: by id, the region and the epoch at which it was declared lost. ended: ids. stored: the parameter's
%% value as it was read.
-opaque declarations() :: #{all := #{binary() => {binary(), non_neg_integer()}}, ended := [binary()],
                            stored := term()}.

%% Global parameters.
-define(REQUEST, warren_promotion_request).
-define(RETURNED, warren_returned).

-spec read(warren_agent_broker:broker(), warren_agent_broker_store:declared()) ->
          warren_agent_broker:answer(declarations()).
read(Broker, Declared) ->
    maybe
        {ok, Request} ?= warren_agent_parameter:read_latest(Broker, ?REQUEST),
        {ok, Stored} ?= warren_agent_parameter:read_latest(Broker, ?RETURNED),
        All = maps:merge(list_by_stack(Declared),
                         list_by_command(warren_agent_parameter:decode_json(Request))),
        {ok, #{all => All, ended => decode_ended(Stored, maps:keys(All)), stored => Stored}}
    end.

-spec list_by_stack(warren_agent_broker_store:declared()) -> map().
list_by_stack(#{declared := {Epoch, _}, lost := Regions}) -> declare(<<"stack">>, Epoch, Regions);
list_by_stack(_) -> #{}.

%% An election's request has votes. A request without `lost` names only the old primary.
-spec list_by_command(term()) -> map().
list_by_command(#{<<"v">> := 1, <<"kind">> := <<"failover">>, <<"id">> := <<Id/binary>>, <<"epoch">> := Epoch,
                  <<"from">> := From} = Request)
  when is_integer(Epoch), not is_map_key(<<"votes">>, Request) ->
    declare(Id, Epoch, lists:flatten([From, maps:get(<<"lost">>, Request, [])]));
list_by_command(_) -> #{}.

-spec declare(binary(), non_neg_integer(), list()) -> map().
declare(By, Epoch, Regions) ->
    #{<<By/binary, "/", (integer_to_binary(Epoch))/binary, "/", Region/binary>> => {Region, Epoch}
      || <<Region/binary>> <- Regions}.

%% A value of another version ends all declarations.
-spec decode_ended(term(), [binary()]) -> [binary()].
decode_ended(not_found, _) -> [];
decode_ended(Stored, Ids) ->
    case warren_agent_parameter:decode_json(Stored) of
        #{<<"v">> := 1, <<"ended">> := Ended} when is_list(Ended) -> Ended;
        _ -> Ids
    end.

%% Ends the declarations of the regions that are heard. Opened: the epoch at which this region is open. Pure.
%%
%% An old primary counts as heard for some seconds after its loss. That is no return: the old primary has not
%% learned the new epoch, and this region has not opened yet.
-spec end_declarations(#{binary() => warren_agent_role:peer()}, none | non_neg_integer(), declarations()) ->
          declarations().
end_declarations(Peers, Opened, #{all := All, ended := Ended} = Declarations) ->
    IsBack = fun({Region, Epoch}) ->
                     case Peers of
                         #{Region := #{heard := true, role := {Known, _}}} ->
                             Known >= Epoch orelse (is_integer(Opened) andalso Opened >= Epoch);
                         _ -> false
                     end
             end,
    Declarations#{ended := lists:sort([Id || Id := One <- All, lists:member(Id, Ended) orelse IsBack(One)])}.

-spec list_regions(declarations()) -> [binary()].
list_regions(#{all := All, ended := Ended}) ->
    lists:usort([Region || _ := {Region, _} <- maps:without(Ended, All)]).

-spec store(warren_agent_broker:broker(), Read :: declarations(), declarations()) -> ok | {error, term()}.
store(_, #{ended := Same}, #{ended := Same}) -> ok;
store(Broker, #{stored := Stored}, #{ended := Ended}) ->
    Text = iolist_to_binary(json:encode(#{v => 1, ended => Ended})),
    warren_agent_parameter:swap(Broker, ?RETURNED, Stored, Text).
