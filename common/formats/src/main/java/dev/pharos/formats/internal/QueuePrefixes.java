package dev.pharos.formats.internal;

/** What follows the name of a work queue in those of its keys that the server knows, too. */
public final class QueuePrefixes {
    public static final String ITEMS = "/i/";
    public static final String CLAIMS = "/c/";
    public static final String ATTEMPTS = "/t/";
    public static final String DELAYED = "/l/";
    public static final String FENCES = "/x/";

    private QueuePrefixes() {}
}
