/*
 * A model of the lock protocol with early hand-over (ADR 43), for the SPIN model checker. LockModelTest runs it.
 *
 * Three contenders each take the lock once. A request that was sent stays in the network, and may be committed at any
 * later time, repeatedly, or never. Any response may be lost, any lease may expire, an operator may delete any key,
 * and a contender may crash, which is to take no further step.
 *
 * The member that answers waiting contenders may lag. It may know of any release that was sent, whether or not its log
 * entry is ever committed. It never has to grant a turn, so the model also covers a member that has missed a release or
 * has forgotten it in a crash, and a contender that changes to such a member.
 *
 * Each WITHOUT_ macro removes one rule of the protocol. The model must fail with each of them.
 */
#define N 3

mtype = { ENTERING, WAITING, HOLDING, LEAVING, DONE };

/* The committed state. A key is represented by its create revision, or by 0 if it does not exist. */
byte key[N];
byte revision;
bool rejectsEntry[N];

/* The keys as the member has applied them. */
byte view[N];

/* The contenders. Each has sent its entry at the start. */
mtype state[N] = ENTERING;
byte token[N];
bool hasSentRelease[N];
bool hasUnansweredWrite[N];
bool hasSharedGuard[N];

/* For the assertions: whether a contender has lost its key, and the greatest token that a holder has had. */
bool isEvicted[N];
byte newestHolder;

/*
 * The data of one pair of holders: contender 0 writes, and contender 1 reads. The only two revisions are false and true.
 * A write is superseded if it is still in the network when a later one is acknowledged.
 */
bool isWritten;
bool isSuperseded;
bool mustSeeWrite;
bool hasFloor;
bool readFloor;

#define NEXT(c) ((c + 1) % N)
#define THIRD(c) ((c + 2) % N)
#define IS_INSIDE(c) (state[c] == HOLDING && !isEvicted[c])

#define IS_OLDER(other, c) (view[other] != 0 && view[other] < token[c])
#define IS_RELEASED(c) (hasSentRelease[c] && view[c] == token[c])
#define IS_PASSED(other, c) (!IS_OLDER(other, c) || IS_RELEASED(other))

/* Rule: all older keys must be deleted or released, not only that of the direct predecessor. */
#ifdef WITHOUT_ALL_OLDER_KEYS
#define IS_FIRST(c) IS_PASSED(THIRD(c), c)
#else
#define IS_FIRST(c) (IS_PASSED(NEXT(c), c) && IS_PASSED(THIRD(c), c))
#endif

/* Rule: the member has applied the contender's own key, and therefore all older ones. */
#ifdef WITHOUT_OWN_KEY_IN_VIEW
#define SEES_OWN_KEY(c) true
#else
#define SEES_OWN_KEY(c) (view[c] == token[c])
#endif

/* Rules: a holder releases early only if all its guarded writes are answered, and nobody else can build one. */
#if defined(WITHOUT_ANSWERED_WRITES)
#define MAY_RELEASE_EARLY(c) (!hasSharedGuard[c])
#elif defined(WITHOUT_PRIVATE_GUARD)
#define MAY_RELEASE_EARLY(c) (!hasUnansweredWrite[c])
#else
#define MAY_RELEASE_EARLY(c) (!hasUnansweredWrite[c] && !hasSharedGuard[c])
#endif

/* Rule: a handle sends no guarded write once its release has begun. */
#ifdef WITHOUT_CLOSED_HANDLE
#define MAY_WRITE(c) (state[c] == HOLDING || state[c] == LEAVING && token[c] != 0)
#else
#define MAY_WRITE(c) (state[c] == HOLDING)
#endif

/* Rule (ADR 41): before its next step, a contender makes the unanswered attempts of its entry ineffective. */
#ifdef WITHOUT_FENCE
#define SETTLE(c) skip
#else
#define SETTLE(c) rejectsEntry[c] = true
#endif

/* Rule (ADR 52): a commit passes the fence, which makes the holder's unanswered commits ineffective. */
#ifdef WITHOUT_FENCED_COMMIT
#define SETTLE_COMMITS(c) isSuperseded = hasUnansweredWrite[c]
#else
#define SETTLE_COMMITS(c) hasUnansweredWrite[c] = false
#endif

/* Rule (ADR 52): a holder accepts a member's stale response only if it is not below a linearizable read of its own. */
#ifdef WITHOUT_READ_FLOOR
#define ACCEPTS_STALE true
#else
#define ACCEPTS_STALE (hasFloor && !readFloor)
#endif

active [N] proctype contender() {
    byte c = _pid;
end:
    do
    /* The contender learns that its entry was committed, or gives up. */
    :: d_step { state[c] == ENTERING && key[c] != 0 -> SETTLE(c); token[c] = key[c]; state[c] = WAITING }
    :: d_step { state[c] == ENTERING && c < revision -> SETTLE(c); state[c] = LEAVING }

    /* It gets its turn. Holders exclude each other, and follow in the order of their arrival with growing tokens. */
    :: d_step {
            state[c] == WAITING && SEES_OWN_KEY(c) && IS_FIRST(c) ->
            assert(isEvicted[c] || !(IS_INSIDE(NEXT(c)) || IS_INSIDE(THIRD(c))));
            assert(isEvicted[c] || token[c] > newestHolder);
            state[c] = HOLDING;
            mustSeeWrite = (c == 1 -> isWritten : mustSeeWrite);
            newestHolder = (token[c] > newestHolder -> token[c] : newestHolder)
        }

    /* It sends a guarded write that gets no response, or passes its guard to the application. */
    :: d_step { MAY_WRITE(c) -> hasUnansweredWrite[c] = true }
    :: d_step { state[c] == HOLDING -> hasSharedGuard[c] = true }

    /* A write is acknowledged. The next holder reads linearizably, or from any member, however far behind. */
    :: d_step { c == 0 && state[c] == HOLDING && key[c] == token[c] -> SETTLE_COMMITS(c); isWritten = true }
    :: d_step { c == 1 && state[c] == HOLDING -> hasFloor = true; readFloor = isWritten }
    :: d_step { c == 1 && state[c] == HOLDING && ACCEPTS_STALE -> assert(!mustSeeWrite) }

    /* It leaves the queue with a release or with an ordinary deletion, and learns that its key is gone. */
    :: d_step {
            (state[c] == WAITING || state[c] == HOLDING) && MAY_RELEASE_EARLY(c) ->
            hasSentRelease[c] = true; state[c] = LEAVING
        }
    :: d_step { state[c] == WAITING || state[c] == HOLDING -> state[c] = LEAVING }
    :: d_step { state[c] == LEAVING && key[c] == 0 -> state[c] = DONE }

    /* The entry is committed. The contenders are symmetric, so the first entries come in their order. */
    :: d_step {
            !rejectsEntry[c] && key[c] == 0 && (revision == c || revision == N) ->
            assert(state[c] != DONE);
            revision++; key[c] = revision
        }

    /* A guarded write arrives. It must not be applied after a later holder has begun, or after a later write. */
    :: d_step {
            hasUnansweredWrite[c] || hasSharedGuard[c] ->
            assert(key[c] != token[c] || (newestHolder <= token[c] && !(c == 0 && isSuperseded)))
        }

    /* The contender's own deletion is committed, or that of an operator, or the revocation of the lease. */
    :: d_step { state[c] == LEAVING -> key[c] = 0 }
    :: d_step { key[c] != 0 -> key[c] = 0; isEvicted[c] = true }

    /* Rule: only a contender's own release counts before it is committed. */
#ifdef WITHOUT_OWN_RELEASE
    :: d_step { key[c] != 0 -> hasSentRelease[c] = true; isEvicted[c] = true }
#endif

    /* The member catches up. */
    :: d_step { c == 0 -> view[0] = key[0]; view[1] = key[1]; view[2] = key[2] }
    od
}
