package dev.pharos.formats.internal;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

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

    /** The groups are the name of the queue or the topic, and the letter for the kind of key. */
    private static final Pattern ENTRY = Pattern.compile("(?s)(.+)/(?=([icdrtlms]))(?:(?:[icdrt]/|l/\\d{14}\\.)"
            + ITEM_ID + "|m/\\d{10}/[0-9a-f]{16}|s/0000\\d{6})");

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

    /** Returns the role of a key, whose lease is 0 if it has none. */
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
        return isOwned || ENTRY.matcher(key).matches() ? Role.CONTENT : Role.DATA;
    }

    /** Returns whether a key is one of those that each update of a counter or an atomic value also writes. */
    public static boolean isReceipt(String key) {
        return RECEIPT.matcher(key).find();
    }

    public static boolean isFence(String key) {
        return FENCE.matcher(key).find();
    }

    public static boolean isMessage(String key) {
        return isEntry(key, "m");
    }

    /** Returns whether a key announces a segment of a topic's messages. */
    public static boolean isSegment(String key) {
        return isEntry(key, "s");
    }

    private static boolean isEntry(String key, String letter) {
        Matcher entry = ENTRY.matcher(key);
        return entry.matches() && entry.group(2).equals(letter);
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

    /**
     * Returns whether an operator may mean a recipe by this name: its full name, {@code OWNER/NAME} or {@code NAME}.
     */
    public static boolean isCalled(String fullName, String given) {
        return fullName.equals(given)
                || OwnedName.parse(fullName)
                        .filter(owned ->
                                owned.toString().equals(given) || owned.name().equals(given))
                        .isPresent();
    }

    /**
     * Distinguishes a revision that destroyed items, messages or counters from the recipes' own traffic. A recipe
     * either writes some key in the same revision, or deletes one item with its claim, or one dead letter with its
     * reason. Not thread-safe.
     */
    public static final class LossDetector {
        private final Predicate<String> isVisible;

        /** The letters of the deleted entries of queues and topics. */
        private final Multiset<String> deleted = HashMultiset.create();

        private final List<String> otherDeletedKeys = new ArrayList<>();
        private String queue = "";
        private int itemsWithoutContext;
        private boolean hasPut;
        private boolean deletesCounter;

        /** @param isVisible tests whether the caller sees a prefix; a part of a queue does not show what happened */
        public LossDetector(Predicate<String> isVisible) {
            this.isVisible = isVisible;
        }

        /** Adds a change of the revision. */
        public void add(String key, boolean isDeletion) {
            Matcher entry = ENTRY.matcher(key);
            hasPut |= !isDeletion;
            deletesCounter |= isDeletion && isOwnedCounter(key);
            if (!isDeletion) {
                return;
            }
            if (!entry.matches()) {
                otherDeletedKeys.add(key);
            } else if (isVisible.test(entry.group(1) + "/")) {
                queue = entry.group(1) + "/";
                deleted.add(entry.group(2));
            } else if (entry.group(2).equals("i")) {
                itemsWithoutContext++;
            }
        }

        public boolean isLoss() {
            int payloads =
                    Stream.of("i", "l", "d", "m").mapToInt(deleted::count).sum();
            return !hasPut
                    && (deletesCounter || payloads + itemsWithoutContext > 1 || (payloads == 1 && !isFinished()));
        }

        /** An acknowledgement may also delete keys of the application, but no others of its queue. */
        private boolean isFinished() {
            return deleted.contains("i")
                    ? deleted.contains("c") && otherDeletedKeys.stream().noneMatch(key -> key.startsWith(queue))
                    : deleted.contains("d") && deleted.contains("r") && otherDeletedKeys.isEmpty();
        }
    }
}
