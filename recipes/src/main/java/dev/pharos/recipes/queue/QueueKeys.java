package dev.pharos.recipes.queue;

import dev.pharos.formats.internal.QueuePrefixes;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.util.HexFormat;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The keys of a queue. An item keeps its id, {@code PRIORITY.REVISION.RANDOM}, for all its life, and ids sort in the
 * order in which items are taken.
 */
record QueueKeys(String name) {
    /** In the year 5138. */
    private static final long MAX_DUE = 99_999_999_999_999L;

    QueueKeys {
        if (name.isEmpty() || name.endsWith("/")) {
            throw new IllegalArgumentException(
                    "the name of a queue must not be empty or end with a slash: '" + name + "'");
        }
    }

    /**
     * Creates an id.
     *
     * @param revision a revision of the store from just before the item is added
     */
    static String id(int priority, long revision) {
        return padded(priority, 3) + "." + padded(revision, 16) + "." + randomToken();
    }

    static String randomToken() {
        return HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextLong());
    }

    /** Unlike {@code String.format}, this produces the same digits in every locale. */
    private static String padded(long number, int digits) {
        String text = Long.toString(number);
        return "0".repeat(Math.max(0, digits - text.length())) + text;
    }

    /** Items that are waiting or claimed. The values are those of the items. */
    String itemsPrefix() {
        return name + QueuePrefixes.ITEMS;
    }

    String itemKey(String id) {
        return itemsPrefix() + id;
    }

    /** The items that have the priority of this id, and don't come before it. */
    KeyRange samePriorityFrom(String id) {
        Bytes priority = Bytes.fromUtf8(itemKey(id.substring(0, id.indexOf('.') + 1)));
        return KeyRange.from(Bytes.fromUtf8(itemKey(id)), KeyRange.prefixEnd(priority));
    }

    /** Claims, each bound to the lease of the consumer. */
    String claimsPrefix() {
        return name + QueuePrefixes.CLAIMS;
    }

    String claimKey(String id) {
        return claimsPrefix() + id;
    }

    /** The version of this key is the number of attempts. */
    String attemptsKey(String id) {
        return name + QueuePrefixes.ATTEMPTS + id;
    }

    /** Delayed items. The values are those of the items. */
    String delayedPrefix() {
        return name + QueuePrefixes.DELAYED;
    }

    /** @param due in milliseconds since 1970 */
    String delayedKey(String id, long due) {
        return delayedPrefix() + padded(Math.min(due, MAX_DUE), 14) + "." + id;
    }

    /** What follows {@link #delayedPrefix()} in the lowest key of an item that isn't due now. */
    static String firstNotDue() {
        return padded(System.currentTimeMillis() + 1, 14);
    }

    static long dueMillis(String delayedId) {
        return Long.parseLong(delayedId.substring(0, delayedId.indexOf('.')));
    }

    static String idOfDelayed(String delayedId) {
        return delayedId.substring(delayedId.indexOf('.') + 1);
    }

    /** Dead letters. The values are those of the items. */
    String deadPrefix() {
        return name + QueuePrefixes.DEAD;
    }

    String deadKey(String id) {
        return deadPrefix() + id;
    }

    /** The reasons for the dead letters. */
    String reasonsPrefix() {
        return name + QueuePrefixes.REASONS;
    }

    String reasonKey(String id) {
        return reasonsPrefix() + id;
    }

    /** The contender queue of processes that wait for items. */
    String idleQueue() {
        return name + "/w";
    }

    /** Written with each item that a producer adds; shows whether an addition was applied. */
    String producerKey(String producer) {
        return name + "/a/" + producer;
    }

    /** The fence keys, which are written to cancel requests that got no response. */
    String fencesPrefix() {
        return name + QueuePrefixes.FENCES;
    }

    /** The version of this key is the number of items that were added to a bounded queue. */
    String additionsKey() {
        return name + QueuePrefixes.ADDITIONS;
    }

    /** The range from the claims to the delayed items, which waiting processes watch. */
    KeyRange watchedRange() {
        return KeyRange.from(Bytes.fromUtf8(claimsPrefix()), KeyRange.prefixEnd(Bytes.fromUtf8(delayedPrefix())));
    }

    static String removePrefix(String prefix, Bytes key) {
        return key.toUtf8().substring(prefix.length());
    }
}
