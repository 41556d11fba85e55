package dev.pharos.kvstore.operations;

/**
 * How much of the store's quota, or of the memory for keys and leases, is in use.
 *
 * @param historyBytes the part of the used bytes that a compaction can free
 */
record SpaceUsage(Space space, long limitBytes, long usedBytes, long historyBytes) {
    /** Less history than this fraction of the limit is not worth giving up. */
    private static final double MIN_HISTORY = 0.01;

    /** The limited resource, and the setting that increases it. */
    enum Space {
        /** Deletions are never delayed, and their records can double the size of a store that has long keys. */
        STORE("the store", "--quota-backend-bytes", 2.5),
        MEMORY("the memory for keys and leases", "PHAROS_HEAP", 1.2);

        final String text;
        final String setting;

        /** Up to this multiple of the limit, light writers continue while a compaction is due. */
        final double maxOverdraft;

        Space(String text, String setting, double maxOverdraft) {
            this.maxOverdraft = maxOverdraft;
            this.text = text;
            this.setting = setting;
        }
    }

    long liveBytes() {
        return usedBytes - historyBytes;
    }

    long freeBytes() {
        return Math.max(0, limitBytes - usedBytes);
    }

    double fraction() {
        return (double) usedBytes / limitBytes;
    }

    boolean hasHistory() {
        return historyBytes >= MIN_HISTORY * limitBytes;
    }

    /** Returns the fraction of the space beside the live data that the history fills; 0 if there is hardly any. */
    double historyFraction() {
        return hasHistory() ? (double) historyBytes / (historyBytes + freeBytes()) : 0;
    }

    SpaceUsage plusHistory(long bytes) {
        return new SpaceUsage(space, limitBytes, usedBytes + bytes, historyBytes + bytes);
    }

    @Override
    public String toString() {
        return space.text + " is " + Math.round(100 * fraction()) + "% full";
    }
}
