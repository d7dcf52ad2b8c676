%% Takes brokers out of the cluster before their pods go, and gives queues members on new ones.
-module(warren_maintenance_members).

-export([plan_scaling/2, grow_members/1, await_assessment/2, assess_cluster/2]).

-import(warren_maintenance_region,
        [await/2, call_any/4, delete_object/2, fetch_object/2, log/2, name_brokers/1, refuse_if_any/3]).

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
    #{name := Name, accepts_loss := IsAccepted} = Region,
    #{<<"risks">> := Risks, <<"stranded">> := Stranded} = Cluster = await_assessment(Most, Region),
    Operation = ["scale to ", integer_to_list(Most)],
    Accept = [" To go on and risk messages, add \"brokers/", Name, "\" to accept_loss for one update."],
    refuse_if_any(Operation, [One || not IsAccepted, One <- Risks],
                  ["All brokers that stay must run and be in sync, without an alarm.", Accept]),
    refuse_if_any(Operation, [One || not IsAccepted, One <- Stranded],
                  ["Classic queues can't move: consume and delete them, or undo the change.", Accept]),
    fun() -> remove_brokers(Cluster, Most, Region) end;
plan_scaling(#{<<"spec">> := #{<<"replicas">> := Count}}, #{replicas := Least} = Region)
  when 0 < Count, Count < Least ->
    #{<<"running">> := Running, <<"risks">> := Risks} = Cluster = await_assessment(Count, Region),
    %% They would join an empty first broker.
    refuse_if_any("add brokers", [One || 2 * map_size(Running) =< Count, One <- Risks],
                  "Get most of the present brokers running first; `warren status` says how."),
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
                log(["NOTE: ", Broker, " stays a member of the cluster: ", Why], Region)
        end
    end,
    lists:foreach(Remove, Down ++ Up).

%% Lets brokers that have left, or have begun to, take part again. Only `warren forget` can join the first.
-spec recall_brokers(map(), integer(), region()) -> ok.
recall_brokers(#{<<"members">> := Members, <<"running">> := Running}, Count, Region) ->
    Claims = [{Broker, fetch_object({claim, Broker}, Region)} || Broker <- name_brokers(Count)],
    Marked = [Broker || {Broker, Claim} <- Claims,
                        warren_maintenance_region:read_annotation(?FORGOTTEN, Claim) =/= <<>>],
    Others = [Broker || {Broker, #{}} <- Claims] -- Marked,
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
                #{<<"unreliable">> := [Why | _]} -> log(["NOTE: no queue got new members: ", Why], Region)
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
        #{<<"members">> => [], <<"running">> => #{}, <<"stranded">> => [],
          <<"unreliable">> => [Why], <<"risks">> => [Why]}
    end.
