package dev.pharos.formats.internal;

import dev.pharos.formats.registry.DiscoveryKeys;
import dev.pharos.wire.value.Bytes;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The keys that an application owns (ADR 50). The libraries, the roles, the quotas and the tools all derive from this
 * layout.
 *
 * <pre>
 *   apps/APP/KIND/NAME                    its locks, elections, queues, topics, counters and data
 *   apps/APP/.pharos/                     its receipts, fences and turns
 *   shared/SHARE/KIND/NAME                the same, for the applications that an operator names
 *   discovery/APP/instances/              its instances
 *   discovery.consumers/SERVICE/APP/      its acknowledgements for a service that it calls
 *   config/APP/, config.history/APP/      its configuration, which its pipeline writes
 *   config.status/APP/                    which configuration its instances run
 * </pre>
 *
 * <p>Every name is followed by a slash, so no name is a prefix of another. The application has a role of the same name.
 * Its first user has that name too, and each rotation adds a user {@code APP@NUMBER}.
 */
public record ApplicationKeys(String name) {
    public static final String APPS = "apps/";
    public static final String SHARED = "shared/";

    /** The owner of the keys of clients that have neither an application nor a user. */
    public static final String DEFAULT_NAME = "default";

    private static final String BOOKKEEPING = ".pharos/";
    private static final Pattern OWNED = Pattern.compile("(" + APPS + "|" + SHARED + ")[^/]+/");
    private static final Pattern ROTATED_USER = Pattern.compile("(.+)@([0-9]{1,9})");

    public ApplicationKeys {
        requireSegment("an application", name);
    }

    private static String requireSegment(String what, String name) {
        if (name.isEmpty() || name.contains("/")) {
            throw new IllegalArgumentException(
                    "the name of " + what + " must not be empty or contain a slash: \"" + name + "\"");
        }
        return name;
    }

    /** Returns the owner of a client's bookkeeping: its application, or else its user. */
    public static ApplicationKeys of(Optional<String> application, Optional<String> user) {
        return new ApplicationKeys(application
                .or(() -> user.filter(name -> !name.isEmpty())
                        .map(name -> nameOfUser(name).replace('/', '_')))
                .orElse(DEFAULT_NAME));
    }

    /** Returns the name of a user without the number of its rotation. */
    public static String nameOfUser(String user) {
        Matcher parts = ROTATED_USER.matcher(user);
        return parts.matches() ? parts.group(1) : user;
    }

    /** Returns 1 for the first user of an application, and the number in the name of a later user. */
    public static int generationOf(String user) {
        Matcher parts = ROTATED_USER.matcher(user);
        return parts.matches() ? Integer.parseInt(parts.group(2)) : 1;
    }

    public String user(int generation) {
        return generation == 1 ? name : name + "@" + generation;
    }

    public String prefix() {
        return APPS + name + "/";
    }

    public static String sharedPrefix(String share) {
        return SHARED + requireSegment("a share", share) + "/";
    }

    /** Only the writer reads its receipts, so they stay private even if the data is shared. */
    public String receiptPrefix() {
        return prefix() + BOOKKEEPING + "receipts/";
    }

    public String fencePrefix() {
        return prefix() + BOOKKEEPING + "fences/";
    }

    /** Returns whether a key is one of the sixteen receipts, or the permanent fence. */
    public boolean isFixedBookkeeping(Bytes key) {
        String text = key.toUtf8();
        return text.startsWith(receiptPrefix())
                ? text.substring(receiptPrefix().length()).matches("[0-9a-f]")
                : text.equals(fencePrefix() + "fence");
    }

    /** All writers of a key should take their turns in one place, so the key's owner has precedence. */
    public String turnPrefix(Bytes key) {
        Matcher owner = OWNED.matcher(key.toUtf8());
        return (owner.lookingAt() ? owner.group() : prefix()) + BOOKKEEPING + "turns/";
    }

    public String ackPrefix(DiscoveryKeys registry, String service) {
        return registry.consumerAckPrefix(service) + name + "/";
    }
}
