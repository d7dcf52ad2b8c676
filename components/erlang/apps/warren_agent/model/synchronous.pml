/* Synchronous queues under the automatic failover, for the model checker Spin: no standby is elected that
 * lacks a confirmed message, not even one that is confirmed after the election. tests/erlang/test_model.py
 * runs it.
 *
 * The words are those of warren_replication_sync_state and warren_agent_sync_record. The primary, region 0,
 * never closes, and gives up a standby whenever it likes. Standbys stand and withdraw whenever they like.
 * What was sent can be received at any later time, or never.
 *
 * Each of these breaks a rule, and the checker has to find it:
 *   -DALONE_BEFORE_RECORDED   confirms stop waiting as soon as a record is proposed
 *   -DRECORD_AFTER_VOTE       a voter takes a record though it has voted
 *   -DNAMED_BEFORE_CAUGHT_UP  a standby is named as soon as confirms wait for it
 */

#define RECORDS 3
#ifndef ELECTIONS
#define ELECTIONS 2
#endif
#define NOBODY 0
#define BIT(n) (1 << (n))
#define IS_MAJORITY(set) ((set) == 3 || (set) >= 5)

/* The synchronizer. Record 0 is of an earlier epoch, and names nobody. */
byte proposed; byte chosen = NOBODY;
bool own; bool trusted; bool caught_up; bool named;
byte names[RECORDS + 1] = NOBODY;
byte holders[RECORDS + 1];

/* The ballots, and what was sent of them. */
byte record[3]; byte voted[3]; byte candidate[3] = NOBODY;
byte withdrawn[3];
byte votes[(ELECTIONS + 1) * 3];
bool won[3];

/* Whether a standby lacks a confirmed message. At first both lack those that the primary has restored. */
bool lacks[3] = true;

#ifdef ALONE_BEFORE_RECORDED
#define IS_RECORDED true
#else
#define IS_RECORDED IS_MAJORITY(holders[proposed])
#endif
#ifdef RECORD_AFTER_VOTE
#define IS_FREE(v) true
#else
#define IS_FREE(v) (candidate[v] == NOBODY)
#endif
#ifdef NAMED_BEFORE_CAUGHT_UP
#define IS_READY true
#else
#define IS_READY caught_up
#endif

#define ACCEPT(v, r) \
    :: d_step { r <= proposed && r > record[v] && IS_FREE(v) && (v == 0 || holders[r] & 1) -> \
                record[v] = r; holders[r] = holders[r] | BIT(v) }
/* A voter goes by its own record, or by a later one that it has only heard of. */
#define NAMES(v, r, c) (r >= record[v] && holders[r] && names[r] == c)
#define VOTE(v, e, c) \
    :: d_step { e <= ELECTIONS && e > voted[v] && !won[v] && (v == c || votes[e * 3 + c] & BIT(c)) \
                && (candidate[v] == NOBODY || candidate[v] == c) \
                && (NAMES(v, 1, c) || NAMES(v, 2, c) || NAMES(v, 3, c)) -> \
                voted[v] = e; candidate[v] = c; votes[e * 3 + c] = votes[e * 3 + c] | BIT(v) }
#define AS_VOTER(v) \
    ACCEPT(v, 1) ACCEPT(v, 2) ACCEPT(v, 3) \
    VOTE(v, 1, 1) VOTE(v, 1, 2) VOTE(v, 2, 1) VOTE(v, 2, 2) \
    :: d_step { candidate[v] != NOBODY && withdrawn[candidate[v]] >= voted[v] -> candidate[v] = NOBODY }
/* It wins; withdraws; is chosen; passes an audit; misses a message that is confirmed. */
#define AS_STANDBY(s) \
    :: d_step { candidate[s] == s && IS_MAJORITY(votes[voted[s] * 3 + s]) -> won[s] = true } \
    :: d_step { candidate[s] == s && !won[s] -> withdrawn[s] = voted[s]; candidate[s] = NOBODY } \
    :: d_step { chosen == NOBODY -> chosen = s } \
    :: d_step { chosen == s -> lacks[s] = false; caught_up = true } \
    :: d_step { trusted && chosen != s -> lacks[s] = true } \
    :: d_step { won[s] -> assert(!lacks[s]) }

inline give_up() { chosen = NOBODY; caught_up = false; named = false }

init {
    do
    AS_VOTER(0) AS_VOTER(1) AS_VOTER(2) AS_STANDBY(1) AS_STANDBY(2)
    :: d_step { chosen != NOBODY && !named && IS_READY && proposed < RECORDS ->
                proposed++; names[proposed] = chosen; named = true; own = true }
    :: d_step { !named -> give_up() }
    :: d_step { proposed < RECORDS -> proposed++; give_up(); trusted = false; own = true }
    :: d_step { own && IS_RECORDED -> trusted = true }
    /* The synchronizer starts again. */
    :: d_step { give_up(); trusted = false; own = false }
    od
}
