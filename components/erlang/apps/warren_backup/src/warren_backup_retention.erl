%% Which snapshots can be deleted. Pure.
%%
%% A restore may need earlier snapshots than that of its time: back to the last whole base, or for a stored
%% standby copy to its oldest unacknowledged message. Each snapshot has that time in its tag `needs`.
-module(warren_backup_retention).

-export([list_expired/2]).

%% Milliseconds by which the clocks of the messages' region and of this one may differ.
-define(MAX_CLOCK_SKEW, 60_000).

%% Snapshots: oldest first. Since: the earliest time to restore to, in milliseconds since 1970.
-spec list_expired([warren_backup_restic:snapshot()], integer()) -> [warren_backup_restic:snapshot()].
list_expired(Snapshots, Since) ->
    Wanted = Snapshots -- list_superseded(Snapshots, Since),
    list_superseded(Snapshots, lists:min([Since | [Needs || #{needs := Needs} <- Wanted]]) - ?MAX_CLOCK_SKEW).

%% Those before a time, except for the last of them, which has the state of then.
-spec list_superseded([warren_backup_restic:snapshot()], integer()) -> [warren_backup_restic:snapshot()].
list_superseded([First | [#{time := Next} | _] = Later], Time) when Next < Time ->
    [First | list_superseded(Later, Time)];
list_superseded(_, _) -> [].
