package dev.pharos.recipes.topic;

import dev.pharos.client.model.KeyValue;
import dev.pharos.wire.value.Bytes;
import java.util.Locale;
import java.util.concurrent.ThreadLocalRandom;

/** The keys of a topic. */
record TopicKeys(String name) {
    private static final String MANUAL_SUFFIX = " moved";

    TopicKeys {
        if (name.isEmpty() || name.endsWith("/")) {
            throw new IllegalArgumentException(
                    "the name of a topic must not be empty or end with a slash: '" + name + "'");
        }
    }

    /** All messages, each under its segment. */
    String messagesPrefix() {
        return name + "/m/";
    }

    String messagesPrefix(long segment) {
        return messagesPrefix() + number(segment) + "/";
    }

    String newMessageKey(long segment) {
        return messagesPrefix(segment)
                + String.format("%016x", ThreadLocalRandom.current().nextLong());
    }

    /** One key for each segment, with its start time. A segment is closed when the next one exists. */
    String segmentsPrefix() {
        return name + "/s/";
    }

    String segment(long number) {
        return segmentsPrefix() + number(number);
    }

    long segment(KeyValue pair) {
        return Long.parseLong(pair.key().toUtf8().substring(segmentsPrefix().length()));
    }

    private static String number(long segment) {
        return String.format(Locale.ROOT, "%010d", segment);
    }

    /**
     * The offset of each consumer group: that of its last delivered message, followed by {@value #MANUAL_SUFFIX} if it
     * was set manually.
     */
    String groupsPrefix() {
        return name + "/g/";
    }

    String groupKey(String group) {
        if (group.isEmpty() || group.contains("/")) {
            throw new IllegalArgumentException(
                    "the name of a group must not be empty or contain a slash: '" + group + "'");
        }
        return groupsPrefix() + group;
    }

    static Bytes manualOffset(long offset) {
        return Bytes.fromUtf8(offset + MANUAL_SUFFIX);
    }

    static boolean isManual(KeyValue pair) {
        return pair.value().toUtf8().endsWith(MANUAL_SUFFIX);
    }

    static long offset(KeyValue pair) {
        String text = pair.value().toUtf8();
        return Long.parseLong(isManual(pair) ? text.substring(0, text.indexOf(' ')) : text);
    }

    /** The contender queue of the members of a group. */
    String memberQueue(String group) {
        return name + "/w/" + group;
    }

    /** The offset of the last message that was deleted. */
    String deletedKey() {
        return name + "/deleted";
    }

    String retentionKey() {
        return name + "/retention";
    }
}
