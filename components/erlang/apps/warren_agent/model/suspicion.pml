/* When three voters replace a primary, for the model checker Spin. tests/erlang/test_model.py runs it.
 * automatic_failover.pml proves that any election is safe; this model checks which elections take place.
 *
 * The words are those of warren_agent_suspicion and warren_agent_election. In each tick the primary confirms,
 * stalls or has an alarm; the standby has an alarm or none; each link delivers or not; and an agent may restart.
 * The standby is complete, and nothing is paused. A primary that is heard and closed is left to the simulation
 * in warren_agent_voting_tests.
 *
 * 1. Load is no loss. A primary that all voters hear is replaced only after MAX_STALL ticks without a confirm
 *    and without an alarm, by a standby without an alarm, and not in a hold-down.
 * 2. A primary that confirms is not replaced while one other voter hears it.
 * 3. A primary that nobody has heard for a lease is replaced, whatever the hold-down and the alarms.
 *
 * Each of these breaks a rule, and the checker has to find it:
 *   -DSTALL_IS_LOSS        a renewal of a primary that does not confirm counts for nothing
 *   -DALARM_FORGOTTEN      an alarm counts only while it lasts
 *   -DLOSS_HELD_DOWN       the hold-down also applies to a lost primary
 */

#define PRIMARY 0
#define STANDBY 1
#define WITNESS 2
#define LEASE 2
#define MAX_STALL 3

mtype = { confirms, stalls, alarm };

/* What is so. The counters are ticks, and stop at MAX_STALL. */
mtype condition = confirms;
bool standby_alarm, held_down;
byte since_confirm, since_stall = MAX_STALL, since_alarm = MAX_STALL;
byte heard_for[3] = MAX_STALL, unheard_for[3];
/* What each voter knows. told: the primary's last statement. */
mtype told[3] = confirms;
byte silent[3], stalled[3], calm[3] = MAX_STALL;

#define COUNT(counter, reset) counter = ((reset) -> 0 : (counter < MAX_STALL -> counter + 1 : counter))

#ifdef STALL_IS_LOSS
#define IS_HEALTHY (condition == confirms)
#else
#define IS_HEALTHY true
#endif

#ifdef ALARM_FORGOTTEN
#define HAD_ALARM(v) (told[v] == alarm)
#else
#define HAD_ALARM(v) (calm[v] < MAX_STALL)
#endif

#ifdef LOSS_HELD_DOWN
#define IS_LOST(v) (silent[v] >= LEASE && !held_down)
#else
#define IS_LOST(v) (silent[v] >= LEASE)
#endif

#define PREVOTES(v) \
    (IS_LOST(v) || stalled[v] == MAX_STALL && !HAD_ALARM(v) && !(v == STANDBY && standby_alarm) && !held_down)
#define ELECTS (PREVOTES(STANDBY) && (PREVOTES(WITNESS) || PREVOTES(PRIMARY)))
#define HEARS(v) (heard_for[v] == MAX_STALL)

inline observe(v, delivered) {
    told[v] = (delivered -> condition : told[v]);
    COUNT(heard_for[v], !delivered); COUNT(unheard_for[v], delivered);
    COUNT(silent[v], delivered && IS_HEALTHY);
    COUNT(stalled[v], told[v] == confirms); COUNT(calm[v], told[v] == alarm)
}

inline restart(v) { silent[v] = 0; stalled[v] = 0; calm[v] = MAX_STALL; unheard_for[v] = 0 }

init {
    bool to_standby, to_witness, only_after_a_long_stall, not_while_confirming, always_when_lost;
    if :: held_down = true :: skip fi;
    do
    :: atomic {
           if :: condition = confirms :: condition = stalls :: condition = alarm fi;
           if :: standby_alarm = true :: standby_alarm = false fi;
           if :: to_standby = true :: to_standby = false fi;
           if :: to_witness = true :: to_witness = false fi;
           if :: restart(PRIMARY) :: restart(STANDBY) :: restart(WITNESS) :: skip fi;
           d_step {
               COUNT(since_confirm, condition == confirms); COUNT(since_stall, condition != confirms);
               COUNT(since_alarm, condition == alarm);
               observe(PRIMARY, true); observe(STANDBY, to_standby); observe(WITNESS, to_witness);
               only_after_a_long_stall = !(ELECTS && HEARS(STANDBY) && HEARS(WITNESS)) ||
                   since_confirm == MAX_STALL && since_alarm == MAX_STALL && !standby_alarm && !held_down;
               not_while_confirming = !(ELECTS && since_stall == MAX_STALL && (HEARS(STANDBY) || HEARS(WITNESS)));
               always_when_lost = ELECTS || unheard_for[STANDBY] < LEASE || unheard_for[WITNESS] < LEASE;
               assert(only_after_a_long_stall); assert(not_while_confirming); assert(always_when_lost)
           }
       }
    od
}
