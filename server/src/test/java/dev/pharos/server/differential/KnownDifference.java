package dev.pharos.server.differential;

/**
 * The known differences between etcd's releases and the API contract, which follows 3.6. The test doesn't send these
 * requests, or doesn't compare the responses.
 */
enum KnownDifference {
    /** 3.5 and older accept an unknown sort order, and an unknown sort target stops their process. */
    SORT_ENUMS_ARE_CHECKED(Since.V3_6),
    /** 3.7 reads keys-only ranges from its index and omits the lease. */
    LEASE_WITH_KEYS_ONLY(Since.NEVER),
    /** Patch releases of all lines added the error. Before them, the watch starts at the current revision. */
    NEGATIVE_WATCH_REVISION(Since.V3_6),
    /**
     * 3.6 reports which revision was hashed, and -1 if there was no compaction. It remembers the hashes of compactions,
     * and hashes other records after a compaction.
     */
    HASHES(Since.V3_6),
    /** Newer ones also count the puts in nested transactions when there is no space left. */
    NESTED_PUTS_NEED_SPACE(Since.V3_6),
    /** Older ones omit the header in responses about alarms. */
    HEADER_OF_ALARMS(Since.V3_6),
    /** Older ones also raise an alarm without a type. */
    NO_KIND_OF_ALARM(Since.V3_6),
    /** Older ones check all puts of a transaction before all its ranges, so they may report another error first. */
    ORDER_OF_CHECKS(Since.V3_6),
    /** Before 3.4.34 and 3.5.16, a compaction removes a tombstone at its own revision, and watches miss the delete. */
    DELETION_AT_COMPACT_REVISION(Since.V3_6),
    /** 3.7 checks the lease of a put before the key whose value it keeps, so it may report another error first. */
    KEY_BEFORE_LEASE(Since.ONLY_BEFORE_3_7),
    /** In Go, the order of equal elements depends on their number. */
    ORDER_OF_TIES(Since.NEVER);

    /** The first release of etcd that follows the contract. */
    private enum Since {
        V3_6,
        ONLY_BEFORE_3_7,
        NEVER
    }

    private final Since since;

    KnownDifference(Since since) {
        this.since = since;
    }

    boolean concerns(String version) {
        int minor = Integer.parseInt(version.split("\\.", -1)[1]);
        return switch (since) {
            case V3_6 -> minor < 6;
            case ONLY_BEFORE_3_7 -> minor >= 7;
            case NEVER -> true;
        };
    }
}
