/* When a primary opens after all its brokers have restarted, without the automatic failover, for the model
 * checker Spin. tests/erlang/test_model.py runs it. The words are those of warren_agent_role and
 * warren_agent_role_lost. East is primary at epoch 1, and west is its standby.
 *
 * A person may declare the other region lost, and may promote a region, at any time. So the model allows two
 * open regions, as docs/roles.md does. It checks what a restart adds to that:
 *   only_if_silent_since  a region opens alone only if the other was declared lost, and was not heard since;
 *   never_beside_a_known_successor  a replaced primary does not open while the network is whole;
 *   always_when_lost      a primary opens when it has listened, if the other is declared lost and silent.
 *
 * Network: whole or cut. A region that listens on a whole network hears a running one before it stops.
 * Restart: the brokers forget `settled` and `open`, and keep the role and the declarations.
 *
 * Each of these breaks a rule, and the checker has to find it:
 *   -DRETURN_NOT_STORED    a restart forgets that the lost region was heard again
 *   -DNO_LISTENING         a region opens without the lost one at once
 *   -DLOST_IS_WAITED_FOR   a declaration changes nothing
 */

#define EPOCHS 4
#define OTHER(r) (1 - (r))
/* A role is twice its epoch plus its primary, so that the higher role wins. */
#define IS_PRIMARY(r) (role[r] % 2 == (r))
#define REACHES(r) (whole && running[r] && running[OTHER(r)])

bool whole = true;
bool running[2] = true;
/* Stored. */
byte role[2] = 2;
bool declared[2];     /* that the other region is lost */
bool ended[2];        /* that declaration */
/* In the brokers' memory. */
bool settled[2] = true;
bool listened[2] = true;
bool open[2];
/* What really happened. */
bool silent_since[2];
bool reached[2];      /* the other region at every moment since the restart */
byte successor[2];    /* the other region's role at the restart */
bool only_if_silent_since = true, never_beside_a_known_successor = true, always_when_lost = true;

#ifdef LOST_IS_WAITED_FOR
#define IS_LOST(r) false
#else
#define IS_LOST(r) (declared[r] && !ended[r])
#endif

#ifdef NO_LISTENING
#define HAS_LISTENED(r) true
#else
#define HAS_LISTENED(r) listened[r]
#endif

/* A message that was sent before the sender learned of the restart is heard, and is no answer. */
inline hear(r) {
    role[r] = (role[OTHER(r)] > role[r] -> role[OTHER(r)] : role[r]);
    open[r] = open[r] && IS_PRIMARY(r);
    ended[r] = declared[r];
    silent_since[r] = false
}

inline decide(r) {
    if
    :: !settled[r] && HAS_LISTENED(r) && IS_LOST(r) ->
           settled[r] = true;
           only_if_silent_since = silent_since[r];
           never_beside_a_known_successor = !(reached[r] && IS_PRIMARY(r) && successor[r] > role[r])
    :: else
    fi;
    open[r] = IS_PRIMARY(r) && settled[r];
    always_when_lost = open[r] || !(IS_PRIMARY(r) && listened[r] && silent_since[r]);
    assert(only_if_silent_since);
    assert(never_beside_a_known_successor);
    assert(always_when_lost)
}

inline declare_lost(r) { declared[r] = true; ended[r] = false; silent_since[r] = true }

inline stop(r) {
    running[r] = false; open[r] = false; settled[r] = false; listened[r] = false;
#ifdef RETURN_NOT_STORED
    ended[r] = false;
#endif
    reached[0] = false; reached[1] = false
}

/* The last three: dr.lost; its removal; a failover, which vouches for the present run of the brokers. */
#define AS_REGION(r) \
    :: d_step { running[r] -> stop(r) } \
    :: d_step { !running[r] -> running[r] = true; reached[r] = REACHES(r); successor[r] = role[OTHER(r)] } \
    :: d_step { REACHES(r) -> hear(r) } \
    :: d_step { REACHES(r) -> hear(r); settled[r] = true } \
    :: d_step { REACHES(r) && !listened[r] -> hear(r); listened[r] = true } \
    :: d_step { running[r] && !REACHES(r) -> listened[r] = true } \
    :: d_step { running[r] -> decide(r) } \
    :: d_step { running[r] -> declare_lost(r) } \
    :: d_step { running[r] -> declared[r] = false; ended[r] = false; silent_since[r] = false } \
    :: d_step { running[r] && role[r] / 2 < EPOCHS -> \
                role[r] = (role[r] / 2 + 1) * 2 + r; settled[r] = true; declare_lost(r) }

init {
    do
    AS_REGION(0) AS_REGION(1)
    :: d_step { whole = !whole; reached[0] = false; reached[1] = false }
    od
}
