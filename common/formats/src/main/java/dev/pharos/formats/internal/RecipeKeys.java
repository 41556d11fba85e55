package dev.pharos.formats.internal;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Recognizes the keys that the recipes and service discovery write, for the tools of operators. In the prefix of an
 * {@linkplain ApplicationKeys application or a share}, the kind in the key is enough. Elsewhere, only keys with an
 * unmistakable form are recognized.
 */
public final class RecipeKeys {
    private static final String ITEM_ID = "\\d{3}\\.\\d{16}\\.[0-9a-f]{16}";

    private static final Pattern OWNED = Pattern.compile("(?s)(?:apps|shared)/([^/]+)/"
            + "(locks|semaphores|elections|queues|topics|counters|barriers|double-barriers|latches)/(.+)");
    private static final Pattern RECEIPT = Pattern.compile("(?:^|/)apps/[^/]+/\\.pharos/receipts/[0-9a-f]$");
    private static final Pattern FENCE = Pattern.compile("(?:\\.fence|/fences?|/x)/(?:fence|lease-[0-9a-f]+)$");
    private static final Pattern OF_SESSION = Pattern.compile(
            "/(?:a/[0-9a-f]{16}|c/" + ITEM_ID + "|instances/[^/]++)$|\\.consumers/|(?:^|/)config\\.status/");

    private static final Pattern ITEM = Pattern.compile("/i/" + ITEM_ID + "$");
    private static final Pattern CLAIM = Pattern.compile("/c/" + ITEM_ID + "$");
    private static final Pattern UNCLAIMED =
            Pattern.compile("/(?:(?:d/|l/\\d{14}\\.)" + ITEM_ID + "|m/\\d{10}/[0-9a-f]{16})$");
    private static final Pattern OTHER_CONTENT = Pattern.compile("/(?:[tr]/" + ITEM_ID + "|s/0000\\d{6})$");

    /** What a key is to the recipes. */
    public enum Role {
        /** An application writes the key itself. */
        DATA,
        /** The key is part of what a queue, a topic, a counter or a barrier stores. */
        CONTENT,
        /** The key is a position in a lock, a claim, a registration, a fence or a receipt. */
        BOOKKEEPING
    }

    /**
     * The parts of a name such as {@code apps/orders/locks/report}.
     *
     * @param owner the application or the share
     */
    public record OwnedName(String owner, String kind, String name) {
        public static Optional<OwnedName> parse(String key) {
            Matcher parts = OWNED.matcher(key);
            return parts.matches()
                    ? Optional.of(new OwnedName(parts.group(1), parts.group(2), parts.group(3)))
                    : Optional.empty();
        }

        /** Returns the short form, such as {@code orders/report}. */
        @Override
        public String toString() {
            return owner + "/" + name;
        }
    }

    private RecipeKeys() {}

    /** @param lease 0 for a key without a lease */
    public static Role roleOf(String key, long lease) {
        boolean isOwned = OWNED.matcher(key).matches();
        if (isReceipt(key)
                || isFence(key)
                || (lease != 0
                        && (isOwned
                                || isContender(key, lease)
                                || OF_SESSION.matcher(key).find()))) {
            return Role.BOOKKEEPING;
        }
        return isOwned
                        || ITEM.matcher(key).find()
                        || UNCLAIMED.matcher(key).find()
                        || OTHER_CONTENT.matcher(key).find()
                ? Role.CONTENT
                : Role.DATA;
    }

    /** Returns whether a key is one of those that each update of a counter or an atomic value also writes. */
    public static boolean isReceipt(String key) {
        return RECEIPT.matcher(key).find();
    }

    public static boolean isFence(String key) {
        return FENCE.matcher(key).find();
    }

    public static boolean isOwnedCounter(String key) {
        return OwnedName.parse(key)
                .filter(name -> name.kind().equals("counters"))
                .isPresent();
    }

    /** Returns whether a key is the position of a holder or a waiter in a lock, an election or a similar recipe. */
    public static boolean isContender(String key, long lease) {
        int slash = key.lastIndexOf('/');
        return lease != 0 && slash > 0 && key.startsWith(Long.toString(lease, 16), slash + 1);
    }

    /** Returns whether an operator may mean a recipe by this name: its full name, {@code OWNER/NAME} or {@code NAME}. */
    public static boolean isCalled(String fullName, String given) {
        return fullName.equals(given)
                || OwnedName.parse(fullName)
                        .filter(owned ->
                                owned.toString().equals(given) || owned.name().equals(given))
                        .isPresent();
    }

    /**
     * Distinguishes a revision that destroyed items, messages or counters from the recipes' own traffic. A recipe
     * deletes an item only together with its claim, and otherwise writes some key in the same revision. Not
     * thread-safe.
     */
    public static final class LossDetector {
        private boolean hasPut;
        private boolean deletesUnclaimed;
        private long itemsWithoutClaim;

        /** Adds a change of the revision. */
        public void add(String key, boolean isDeletion) {
            if (!isDeletion) {
                hasPut = true;
            } else if (ITEM.matcher(key).find()) {
                itemsWithoutClaim++;
            } else if (CLAIM.matcher(key).find()) {
                itemsWithoutClaim--;
            } else {
                deletesUnclaimed |= UNCLAIMED.matcher(key).find() || isOwnedCounter(key);
            }
        }

        public boolean isLoss() {
            return !hasPut && (deletesUnclaimed || itemsWithoutClaim > 0);
        }
    }
}
