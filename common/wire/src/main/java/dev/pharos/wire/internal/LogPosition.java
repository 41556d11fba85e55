package dev.pharos.wire.internal;

import java.util.Comparator;

/**
 * The end of a member's Raft log, by which {@code pharos cluster recover} compares the survivors. Members serve it
 * without a login, because a login needs the quorum that has been lost.
 *
 * @param term of the last entry
 * @param voters the number of voting members in the cluster
 */
public record LogPosition(
        long clusterId, long memberId, long term, long index, int voters, boolean isLearner, String name) {
    /** The HTTP path at a member's client URLs. */
    public static final String PATH = "/log-position";

    /** As in an election: the log whose last entry has the higher term, and then the longer one. */
    public static final Comparator<LogPosition> COMPLETENESS =
            Comparator.comparingLong(LogPosition::term).thenComparingLong(LogPosition::index);
}
