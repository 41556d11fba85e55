package dev.pharos.recipes.lock;

import dev.pharos.client.model.KeyValue;
import dev.pharos.recipes.internal.telemetry.LocalProcess;
import dev.pharos.recipes.session.InternalSessions;
import dev.pharos.recipes.session.Session;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.List;

/**
 * Describes the holders and waiters of a lock for humans, in the values of keys and in messages. The text is never
 * parsed.
 */
final class HolderDescription {
    /** Formatting the time costs more than the rest of an acquisition, so all threads share the text of a second. */
    private static volatile Text latest = new Text(0, "");

    private record Text(long second, String text) {}

    private HolderDescription() {}

    static String now() {
        long second = System.currentTimeMillis() / 1000;
        Text known = latest;
        if (known.second() != second) {
            known = new Text(
                    second, "pid " + LocalProcess.pid() + " on " + LocalProcess.host() + " since " + format(second));
            latest = known;
        }
        return known.text();
    }

    /** Like {@code Instant.toString}, whose formatter takes long to initialize. */
    private static String format(long second) {
        LocalDateTime time = LocalDateTime.ofEpochSecond(second, 0, ZoneOffset.UTC);
        return time + (time.getSecond() == 0 ? ":00Z" : "Z");
    }

    /**
     * Describes the first blocking contender, the number of contenders behind it, and how to remove it.
     *
     * @param contenders their keys, in order; at least one
     */
    static String describe(List<KeyValue> contenders, Session own) {
        KeyValue first = contenders.get(0);
        long others =
                contenders.stream().map(HolderDescription::name).distinct().count() - 1;
        String key = first.key().toUtf8();
        String details =
                (key.matches(".*/(read|write)/[^/]*") ? " with the key " + key + ", as a reader or writer" : "")
                        + (first.value().isEmpty() ? "" : " (" + first.value().toUtf8() + ")")
                        + (others == 0 ? "" : ", with " + others + " more in the queue");
        if (first.lease() == 0) {
            return "the key " + first.key() + details + "; if the key is obsolete, delete it with: etcdctl del " + key;
        } else if (InternalSessions.hasLease(own, first.lease())) {
            return "another caller that uses the same session" + details;
        }
        String session = Long.toHexString(first.lease());
        return "session " + session + details + "; if the holder hangs, revoke its lease with: etcdctl lease revoke "
                + session;
    }

    /** The two keys of a writer end with the same name. */
    private static String name(KeyValue contender) {
        String key = contender.key().toUtf8();
        return key.substring(key.lastIndexOf('/'));
    }
}
