package dev.pharos.server.cluster.bootstrap;

/** This member was removed from the cluster. Its data directory can't be used again. */
public final class MemberRemovedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public static final String TEXT = "the member has been permanently removed from the cluster";

    public MemberRemovedException() {
        super(TEXT, null, false, false);
    }
}
