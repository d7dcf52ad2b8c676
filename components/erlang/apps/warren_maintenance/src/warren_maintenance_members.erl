%% Takes brokers out of the cluster before their pods go, and gives queues members on new ones.
-module(warren_maintenance_members).

-export([plan_scaling/2, limit_autoscaler/1, grow_members/1, await_assessment/2, assess_cluster/2]).

-import(warren_maintenance_region,
        [await/2, call_any/4, delete_object/2, fetch_object/2, is_leaving/1, log/2, name_brokers/1, note/2,
         refuse_if_any/3]).
-import(warren_maintenance_volumes, [has_any_volume/2, is_bound/1]).

-type region() :: warren_maintenance_region:region().

%% The annotation of a claim whose broker is leaving. Once that is no member, its queues are on the others.
-define(FORGOTTEN, <<"warren/forgotten">>).
%% While queues elect their leaders, no member counts as in sync.
-define(ELECTION_SECONDS, 30).
%% RabbitMQ's number of members for a new quorum queue.
-define(GROUP_SIZE, 3).

%% Refuses what is not safe, and returns the change.
-spec plan_scaling(map(), region()) -> fun(() -> ok).
plan_scaling(#{<<"spec">> := #{<<"replicas">> := Count}}, #{max_replicas := Most} = Region)
  when Count > Most ->
    case has_any_volume(Count, Region) of
        true ->
            Cluster = await_assessment(Most, Region),
            check_removal(Cluster, Region),
            fun() -> remove_brokers(Cluster, Most, Region) end;
        false -> fun() -> ok end
    end;
plan_scaling(#{<<"spec">> := #{<<"replicas">> := Count}}, #{replicas := Least} = Region)
  when 0 < Count, Count < Least ->
    #{<<"running">> := Running, <<"risks">> := Risks} = Cluster = await_assessment(Count, Region),
    HasData = fun(Broker) ->
                  Claim = fetch_object({claim, Broker}, Region),
                  is_bound(Claim) andalso not is_leaving(Claim)
              end,
    {Returning, Empty} = lists:splitwith(HasData, name_brokers(Least) -- name_brokers(Count)),
    %% An empty broker would join an empty first one. Those with data may be the missing majority.
    IsUnsafe = Empty =/= [] andalso 2 * map_size(Running) =< Count andalso has_any_volume(Least, Region),
    Remedy = case Returning of
                 [] -> ["Get most of the present brokers running first, with `replicas` at ",
                        integer_to_list(Count), "."];
                 _ -> ["First set `replicas` to ", integer_to_list(Count + length(Returning)),
                       ", which starts the brokers that have volumes."]
             end,
    refuse_if_any("add brokers", [Risk || IsUnsafe, Risk <- Risks], Remedy),
    fun() ->
        warren_maintenance_region:write_checkpoint("scale", #{count => Least, shrinks => false}, Region),
        recall_brokers(Cluster, Least, Region)
    end;
plan_scaling(#{<<"spec">> := #{<<"replicas">> := Count}}, Region) ->
    %% An earlier update may have ended while brokers left, or have stopped them without that.
    fun() ->
        Cluster = assess_cluster(name_brokers(Count), Region),
        recall_brokers(Cluster, Count, Region),
        remove_brokers(Cluster, Count, Region)
    end.

%% `accept_loss` accepts the loss of queues and of their replicas, and never an outage.
-spec check_removal(map(), region()) -> ok.
check_removal(#{<<"members">> := Members, <<"risks">> := Risks, <<"stranded">> := Stranded,
                <<"replicated">> := Replicated},
              #{name := Name, max_replicas := Most, accepts_loss := IsAccepted} = Region) ->
    Operation = ["scale to ", integer_to_list(Most)],
    refuse_if_any(Operation, Risks,
                  "All brokers that stay must run and be in sync, without an alarm. Mend that, or undo the "
                  "change of `replicas`."),
    Apart = [[Broker, " runs in another cluster than the brokers that stay"]
             || #{name := Broker, process := serving} <- warren_maintenance_region:fetch_brokers(Region),
                not lists:member(Broker, Members), not is_leaving(fetch_object({claim, Broker}, Region))],
    refuse_if_any(Operation, Apart, "Undo the change of `replicas`, and run `warren status`."),
    Accept = [" To go on and risk messages, add \"brokers/", Name, "\" to accept_loss for one update."],
    refuse_if_any(Operation, [Queue || not IsAccepted, Queue <- Stranded],
                  ["Classic queues can't move: consume and delete them, or undo the change.", Accept]),
    refuse_if_any(Operation, [Queue || not IsAccepted, Most =:= 1, Queue <- Replicated],
                  ["Each message would be on one disk.", Accept]).

%% The engine deletes an autoscaler at the end of the update. Until then that must bring no broker back, so
%% its limits become the declared number. If the update is undone, it gets the declared limits again.
-spec limit_autoscaler(region()) -> ok.
limit_autoscaler(#{replicas := Least, max_replicas := Most} = Region) ->
    case warren_maintenance_region:send_request(get, autoscaler, none, Region) of
        #{<<"spec">> := #{<<"minReplicas">> := Min, <<"maxReplicas">> := Max}}
          when Least =:= Most; Min =:= Max ->
            Patch = #{spec => #{minReplicas => Least, maxReplicas => Most}},
            warren_maintenance_region:patch_object(autoscaler, Patch, Region);
        _ -> ok
    end.

-spec remove_brokers(map(), integer(), region()) -> ok.
remove_brokers(#{<<"members">> := Members, <<"running">> := Running, <<"risks">> := Risks,
                 <<"stranded">> := Stranded}, Count, #{accepts_loss := IsAccepted} = Region) ->
    Staying = name_brokers(Count),
    %% Those whose vote is missing anyway go first.
    {Up, Down} = lists:partition(fun(One) -> is_map_key(One, Running) end, lists:reverse(Members -- Staying)),
    Remove = fun(Broker) ->
        case Risks ++ [One || not IsAccepted, One <- Stranded] of
            [] ->
                log(["moving queue members off ", Broker, ", and removing it from the cluster"], Region),
                mark_claim(Broker, <<"true">>, Region),
                Arguments = [Broker, Staying, IsAccepted],
                await(fun() -> call_any(steps, remove_broker, Arguments, Region) end, Region);
            [Why | _] ->
                note([Broker, " stays a member of the cluster: ", Why], Region)
        end
    end,
    lists:foreach(Remove, Down ++ Up).

%% Lets brokers that have left, or have begun to, take part again. Only `warren forget` can join the first.
-spec recall_brokers(map(), integer(), region()) -> ok.
recall_brokers(#{<<"members">> := Members, <<"running">> := Running}, Count, Region) ->
    Claims = [{Broker, fetch_object({claim, Broker}, Region)} || Broker <- name_brokers(Count)],
    Marked = [Broker || {Broker, Claim} <- Claims, is_leaving(Claim)],
    Others = [Broker || {Broker, Claim} <- Claims, is_bound(Claim)] -- Marked,
    %% A cluster without one of these may not be the one that has the messages.
    IsProven = Others =/= [] andalso Others -- maps:keys(Running) =:= [],
    _ = [recall_broker(Broker, lists:member(Broker, Members), Count, Region)
         || IsProven, Broker <- Marked -- name_brokers(1)],
    refuse_if_any("bring back brokers that have left",
                  [[Broker, " is not running"] || Marked -- name_brokers(1) =/= [],
                                                  Broker <- Others -- maps:keys(Running)],
                  "Their old volumes are deleted only while all other brokers run.").

-spec recall_broker(binary(), boolean(), integer(), region()) -> ok.
recall_broker(Broker, IsMember, Count, Region) ->
    warren_maintenance_region:write_checkpoint("scale", #{count => Count, shrinks => false}, Region),
    case IsMember of
        true ->
            log(["restarting ", Broker, ", which had begun to leave"], Region),
            delete_object({pod, Broker}, Region),
            mark_claim(Broker, null, Region);
        false ->
            log(["deleting the volume that ", Broker, " had before it left the cluster"], Region),
            delete_object({claim, Broker}, Region),
            delete_object({pod, Broker}, Region),
            await(fun() ->
                      [["the volume of ", Broker, " is being deleted"]
                       || #{<<"metadata">> := #{<<"deletionTimestamp">> := _}}
                              <- [fetch_object({claim, Broker}, Region)]]
                  end, Region)
    end.

-spec mark_claim(binary(), binary() | null, region()) -> ok.
mark_claim(Broker, Value, Region) ->
    Patch = #{metadata => #{annotations => #{?FORGOTTEN => Value}}},
    warren_maintenance_region:patch_object({claim, Broker}, Patch, Region).

%% After scaling out, each queue gets a member on each broker. Any other update waits for no absent broker.
-spec grow_members(region()) -> ok.
grow_members(#{replicas := Count} = Region) ->
    Onto = name_brokers(Count),
    Repeat = fun(Step, Arguments) -> await(fun() -> call_any(steps, Step, Arguments, Region) end, Region) end,
    case warren_maintenance_region:read_checkpoint("scale", Region) of
        #{<<"count">> := Count, <<"shrinks">> := false} ->
            Repeat(grow_members, [Onto, Count]),
            Repeat(rebalance_leaders, []);
        _ when Count =:= 1 -> ok;
        _ ->
            case await_assessment(Count, Region) of
                #{<<"unreliable">> := []} -> Repeat(grow_members, [Onto, ?GROUP_SIZE]);
                #{<<"unreliable">> := [Why | _]} -> note(["no queue got new members: ", Why], Region)
            end
    end,
    delete_object({checkpoint, "scale"}, Region).

-spec await_assessment(integer(), region()) -> map().
await_assessment(Count, #{now := Now} = Region) ->
    await_assessment(name_brokers(Count), Now() + ?ELECTION_SECONDS, Region).

-spec await_assessment([binary()], integer(), region()) -> map().
await_assessment(Brokers, Deadline, #{now := Now, pause := Pause} = Region) ->
    #{<<"unreliable">> := Unreliable} = Cluster = assess_cluster(Brokers, Region),
    case Unreliable =:= [] orelse Now() >= Deadline of
        true -> Cluster;
        false -> Pause(), await_assessment(Brokers, Deadline, Region)
    end.

%% A cluster that does not answer is one that nothing may rely on.
-spec assess_cluster([binary()], region()) -> map().
assess_cluster(Brokers, Region) ->
    try #{} = call_any(steps, assess_cluster, [Brokers], Region)
    catch throw:{api, Why} ->
        #{<<"members">> => [], <<"running">> => #{}, <<"stranded">> => [], <<"replicated">> => [],
          <<"unreliable">> => [Why], <<"risks">> => [Why]}
    end.
