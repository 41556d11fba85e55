package dev.pharos.server.api.locks;

import dev.pharos.wire.proto.v3electionpb.LeaderResponse;

/** Receives the leaders of an election. Called on any thread, one call at a time; must not block. */
interface LeaderObserver {
    /** Returns false to pause the observation until {@link LeaderObservation#resume} is called. */
    boolean isReady();

    void onLeader(LeaderResponse leader);

    /** The last call, after a failure. An observation that is closed ends without it. */
    void onError(Throwable failure);
}
