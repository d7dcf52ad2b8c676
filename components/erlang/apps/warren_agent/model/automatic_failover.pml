/* The automatic failover of three voters, for the model checker Spin: never two open regions, and never two
 * winners of one epoch. tests/erlang/test_model.py runs it.
 *
 * The words are those of warren_agent_lease, warren_agent_election and warren_watchdog_state. The two halves are checked
 * apart, and each allows more than the code does. The lease has to hold whoever is promoted, and whenever, by
 * votes or by a person. With -DELECTION a standby stands, and a voter votes, whenever it likes. So suspicion,
 * pre-vote, lag, hold-down and pause are no part of the proof, nor is a region that a person opens alone.
 * suspicion.pml checks when an election takes place.
 *
 * Network: what was sent can be received at any later time, or never, or again.
 * Clocks:  all advance by one in a tick, and a voter's may gain MARGIN on the brokers' while it waits.
 * Restart: an agent loses its memory and keeps its ballot; brokers lose their lease.
 *
 * Each of these breaks a rule, and the checker has to find it:
 *   -DNO_MARGIN            the brokers use all of the lease
 *   -DNO_WAIT_AT_RESTART   an agent that starts takes its ballot's grant for ended
 *   -DLEASE_FROM_ANSWER    the lease counts from the answer, not from the token
 *   -DVOTE_NOT_STORED      a voter forgets its vote when it restarts (with -DELECTION)
 */

#define VOTERS 3      /* the last one is the witness */
#define MEMBERS 2
#define LEASE 2
#define MARGIN 1
#ifndef EPOCHS
#define EPOCHS 3
#endif
#ifndef RENEWALS
#define RENEWALS 2    /* in all; the first primary begins with one more */
#endif

#ifdef NO_MARGIN
#define USABLE LEASE
#else
#define USABLE (LEASE - MARGIN)
#endif

#define NOBODY VOTERS
#define BIT(n) (1 << (n))
#define IS_MAJORITY(set) ((set) == 3 || (set) >= 5)

/* Stored. A region's role is its epoch: the winner of that is the primary. */
byte epoch[VOTERS] = 1;
byte grant[VOTERS] = 0;           /* the renewal that it granted last */
byte voted[VOTERS] = 1;           /* the epoch of its last vote */
/* In an agent's memory. */
byte wait[VOTERS] = LEASE;        /* until its grant ends */
bool gained[VOTERS];
/* In the brokers: until their lease ends. */
byte deadline[MEMBERS];

/* What was sent. */
byte primary[EPOCHS + 1] = NOBODY;
byte released[MEMBERS];
byte votes[(EPOCHS + 1) * MEMBERS];   /* by epoch and candidate, the set of voters */
byte asked = 1;
typedef Renewal { byte holder; byte at; byte granted; byte token };  /* token: what is left of its lease */
Renewal renewal[RENEWALS + 1];

#define LAST(v) renewal[grant[v]]
#define CAN_GRANT(v, holder_, at_) \
    ((at_) >= LAST(v).at && (LAST(v).holder == (holder_) || wait[v] == 0 || released[LAST(v).holder] > LAST(v).at))

inline store_grant(v, r) {
    grant[v] = r; wait[v] = LEASE; gained[v] = false;
    renewal[r].granted = renewal[r].granted | BIT(v)
}

inline request_renewal(v) {
    renewal[asked].holder = v; renewal[asked].at = epoch[v]; renewal[asked].token = USABLE;
    store_grant(v, asked);
    asked++
}

#ifdef LEASE_FROM_ANSWER
#define LEFT(r) USABLE
#else
#define LEFT(r) renewal[r].token
#endif

#define GRANT(v, r) \
    :: d_step { r < asked && r > grant[v] && renewal[r].at == epoch[v] && renewal[r].holder != v \
                && CAN_GRANT(v, renewal[r].holder, renewal[r].at) -> store_grant(v, r) }
/* The order may come from an agent that was frozen, and knows an old role. */
#define EXTEND(v, r) \
    :: d_step { r < asked && renewal[r].holder == v && IS_MAJORITY(renewal[r].granted) \
                && renewal[r].at >= released[v] && LEFT(r) > deadline[v] -> deadline[v] = LEFT(r) }
#define LEARN(v, e) :: d_step { e <= EPOCHS && e > epoch[v] && primary[e] != NOBODY -> epoch[v] = e }
#define VOTE(v, e, c) \
    :: d_step { e <= EPOCHS && e > voted[v] && e > epoch[v] \
                && (v == c && primary[epoch[v]] != v || votes[e * MEMBERS + c] & BIT(c)) -> \
                voted[v] = e; votes[e * MEMBERS + c] = votes[e * MEMBERS + c] | BIT(v) }
#define WIN(v, e) \
    :: d_step { e <= EPOCHS && e > epoch[v] && IS_MAJORITY(votes[e * MEMBERS + v]) -> \
                assert(primary[e] == NOBODY || primary[e] == v); primary[e] = v; epoch[v] = e }

#ifdef NO_WAIT_AT_RESTART
#define WAIT_AT_RESTART 0
#else
#define WAIT_AT_RESTART LEASE
#endif

#ifdef ELECTION

#ifdef VOTE_NOT_STORED
#define RESTART(v) :: voted[v] = 1
#else
#define RESTART(v)
#endif
#define AS_VOTER(v) LEARN(v, 2) LEARN(v, 3) VOTE(v, 2, 0) VOTE(v, 2, 1) VOTE(v, 3, 0) VOTE(v, 3, 1) RESTART(v)
#define AS_MEMBER(v) WIN(v, 2) WIN(v, 3)

#else

#define PROMOTE(v, e) :: d_step { e <= EPOCHS && e > epoch[v] && primary[e] == NOBODY -> primary[e] = v; epoch[v] = e }
/* The last two: the agent restarts; its clock gains. */
#define AS_VOTER(v) \
    GRANT(v, 1) GRANT(v, 2) GRANT(v, 3) LEARN(v, 2) LEARN(v, 3) \
    :: d_step { wait[v] = WAIT_AT_RESTART; gained[v] = false } \
    :: d_step { wait[v] > 0 && !gained[v] -> wait[v] = wait[v] - MARGIN; gained[v] = wait[v] > 0 }
/* The last two: a former primary revokes and releases its lease; the brokers restart. */
#define AS_MEMBER(v) \
    EXTEND(v, 0) EXTEND(v, 1) EXTEND(v, 2) EXTEND(v, 3) PROMOTE(v, 2) PROMOTE(v, 3) \
    :: d_step { asked <= RENEWALS && primary[epoch[v]] == v && CAN_GRANT(v, v, epoch[v]) -> \
                request_renewal(v) } \
    :: d_step { primary[epoch[v]] != v && released[v] < epoch[v] -> deadline[v] = 0; released[v] = epoch[v] } \
    :: d_step { deadline[v] > 0 -> deadline[v] = 0 }

#endif

#define COUNT_DOWN(timer) timer = (timer > 0 -> timer - 1 : 0)

init {
    byte n;
    d_step {
        primary[1] = 0;
        renewal[0].holder = 0; renewal[0].at = 1; renewal[0].granted = 7; renewal[0].token = USABLE
    }
    do
    AS_VOTER(0) AS_VOTER(1) AS_VOTER(2)
    AS_MEMBER(0) AS_MEMBER(1)
#ifndef ELECTION
    :: d_step {
           for (n : 0 .. VOTERS - 1) { COUNT_DOWN(wait[n]); gained[n] = gained[n] && wait[n] > 0 }
           for (n : 0 .. MEMBERS - 1) { COUNT_DOWN(deadline[n]) }
           for (n : 0 .. RENEWALS) { COUNT_DOWN(renewal[n].token) }
           n = 0
       }
    :: d_step { deadline[0] > 0 && deadline[1] > 0 -> assert(false) }
#endif
    od
}
