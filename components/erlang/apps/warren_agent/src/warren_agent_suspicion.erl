%% Decides what a voter holds against the primary. Pure. `model/suspicion.pml` checks these rules.
%%
%% A primary is lost if no healthy renewal has come for a lease's length: its brokers have closed by then. It
%% is stalled if it renews its lease, and has confirmed nothing for dr.automatic.max_stall. Load is neither.
%% A primary that has been closed for all of such a stall is lost too, so that no hold-down applies.
%%
%% Nobody can tell whether the clients have caused an alarm. If they have, the alarm follows them and their
%% backlog to the standby. So a stall with an alarm is left to a person.
-module(warren_agent_suspicion).

-export([new/1, note_healthy/2, note_return/2, note_condition/3, judge/3, stalled_ms/2]).

-export_type([evidence/0, suspicion/0]).

%% Monotonic milliseconds: since when the region is primary; and the last time that it was healthy, that it
%% confirmed, that it confirmed or was open, and that it had an alarm.
-type evidence() :: #{role_at := integer(), healthy_at := integer(), confirmed_at := integer(),
                      open_at := integer(), alarm_at := none | integer()}.
%% alarm: stalled, with an alarm in the primary meanwhile, or in this region now.
-type suspicion() :: none | lost | stalled | alarm.

%% Leases' lengths that a new primary gets in addition before it counts as lost: it may have to wait for one.
-define(GRACE, 2).

-spec new(integer()) -> evidence().
new(Now) -> #{role_at => Now, healthy_at => Now, confirmed_at => Now, open_at => Now, alarm_at => none}.

-spec note_healthy(integer(), evidence()) -> evidence().
note_healthy(Now, Evidence) -> Evidence#{healthy_at := Now}.

%% A primary that is heard again could not have had a lease meanwhile, and gets the time to renew it.
-spec note_return(integer(), evidence()) -> evidence().
note_return(Now, Evidence) -> Evidence#{healthy_at := Now, confirmed_at := Now, open_at := Now}.

%% Notes what the primary says of itself. One that can't store its ballot says only whether it is open.
-spec note_condition(Statement :: map(), integer(), evidence()) -> evidence().
note_condition(Statement, Now, Evidence) ->
    IsOpen = maps:get(open, Statement, true),
    IsStalled = maps:get(stalled, Statement, not IsOpen),
    Facts = #{confirmed_at => not IsStalled, open_at => IsOpen orelse not IsStalled,
              alarm_at => maps:get(alarm, Statement, false)},
    maps:merge(Evidence, #{Key => Now || Key := true <- Facts}).

-spec judge(evidence(), HasOwnAlarm :: boolean(), warren_agent_voting:view()) -> suspicion().
judge(#{role_at := RoleAt, healthy_at := HealthyAt, confirmed_at := ConfirmedAt, open_at := OpenAt,
        alarm_at := AlarmAt},
      HasOwnAlarm, #{now := Now, automatic := #{lease_ms := Length, max_stall_ms := MaxStall}}) ->
    if Now - max(HealthyAt, RoleAt + ?GRACE * Length) >= Length; Now - OpenAt >= MaxStall -> lost;
       Now - ConfirmedAt < MaxStall -> none;
       HasOwnAlarm; is_integer(AlarmAt), Now - AlarmAt < MaxStall -> alarm;
       true -> stalled
    end.

-spec stalled_ms(evidence(), integer()) -> integer().
stalled_ms(#{confirmed_at := ConfirmedAt}, Now) -> Now - ConfirmedAt.
