%% The topology job: imports a definitions document into the running cluster, and deletes what an earlier
%% document declared and this one does not. It only uses RabbitMQ's management API.
-module(warren_topology_reconcile).

-export([main/1, run/3]).

%% Milliseconds after which the numbers of messages and consumers are newer than an earlier step:
%% collect_statistics_interval is 10 s by default.
-define(STATISTICS_ARE_NEW, 12000).

-spec main([string()]) -> ok | no_return().
main([Base, DocumentFile, PasswordFile, CaFile, User]) ->
    {ok, Password} = file:read_file(PasswordFile),
    {ok, Body} = file:read_file(DocumentFile),
    try
        run(warren_topology_http:connect(Base, User, string:trim(Password), CaFile),
            warren_topology_document:unpack(Body),
            ?STATISTICS_ARE_NEW)
    catch
        throw:{failed, Why} ->
            warren_topology_log:report_failure(["FAILED: ", Why]),
            halt(1);
        throw:{waiting, Why} ->
            warren_topology_log:report_failure(["Waiting: ", Why]),
            halt(1)
    end;
main(_) ->
    warren_topology_log:info("FAILED: usage: reconcile.escript BASE_URL DOCUMENT PASSWORD_FILE CA_FILE USER",
                             []),
    halt(1).

%% Pause: milliseconds until statistics are new.
-spec run(warren_topology_http:client(), binary(), non_neg_integer()) -> ok.
run(Client, Body, Pause) ->
    Decoded = json:decode(Body),
    case Decoded of
        #{<<"switchover">> := Roles} -> warren_topology_switchover:await_brokers(Client, Roles);
        _ -> warren_topology_http:wait_until_up(Client)
    end,
    case Decoded of
        %% These two jobs have only the modules that `components/roles/promotion.py` lists.
        #{<<"switchover">> := Declared} -> warren_topology_switchover:await_readiness(Client, Declared);
        #{<<"promotion">> := Declared} -> warren_topology_promotion:complete(Client, Declared);
        #{<<"owner">> := Owner} = Whole ->
            Document = warren_topology_rings:add_twins(Client, maps:remove(<<"owner">>, Whole)),
            warren_topology_addition:run(Client, Owner, Document, Pause);
        Whole -> apply_cluster_document(Client, warren_topology_rings:add_twins(Client, Whole), Body, Pause)
    end,
    warren_topology_log:info("done", []).

-spec apply_cluster_document(warren_topology_http:client(), warren_topology_document:document(),
                             binary(), non_neg_integer()) -> ok.
apply_cluster_document(Client, Whole, Body, Pause) ->
    Revision = maps:get(<<"revision">>, Whole, none),
    Document = maps:remove(<<"revision">>, Whole),
    Now = warren_topology_document:list_items(Document),
    Owners = warren_topology_owners:read(Client),
    warren_topology_owners:refuse_claimed(Now, Owners),
    warren_topology_fenced_users:lift_tags(Client, Document),
    warren_topology_promotion:announce(Client, Document),
    Begun = warren_topology_revision:begin_update(Client, Revision, Body, os:system_time(millisecond)),
    Before = warren_topology_declared:read(Client) -- warren_topology_owners:list_claimed(Owners),
    KeptBefore = warren_topology_kept:read(Client),
    Options = #{remember => fun(Items) -> warren_topology_declared:write(Client, lists:usort(Before ++ Items))
                            end,
                other_users => [], list_abandoned => fun() -> list_abandoned(Client, Document) end},
    #{kept := Kept, reasons := Reasons} = warren_topology_pass:run(Client, Document, Before, Options, Pause),
    KeptNow = #{Path => warren_topology_kept:encode_reason(Reason) || {_, Path} := Reason <- Reasons},
    warren_topology_kept:write(Client, KeptBefore, KeptNow),
    warren_topology_declared:write(Client, Now ++ Kept),
    warren_topology_revision:finish_update(Client, Revision, Begun, Kept),
    warren_topology_effects:check_document(Client, Document).

-spec list_abandoned(warren_topology_http:client(), warren_topology_document:document()) ->
          [warren_topology_unfetched:queue()].
list_abandoned(Client, Document) ->
    Policies = warren_topology_document:section(<<"policies">>, Document),
    warren_topology_unfetched:list_abandoned(Client, warren_topology_unfetched:list_patterns(Policies),
                                             Policies).
