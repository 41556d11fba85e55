package dev.pharos.formats.internal;

/** The key segments that follow the name of a work queue, for the keys that the server also accesses. */
public final class QueuePrefixes {
    public static final String ITEMS = "/i/";
    public static final String CLAIMS = "/c/";
    public static final String ATTEMPTS = "/t/";
    public static final String DELAYED = "/l/";
    public static final String FENCES = "/x/";
    public static final String DEAD = "/d/";
    public static final String REASONS = "/r/";
    public static final String ADDITIONS = "/n";

    private QueuePrefixes() {}
}
