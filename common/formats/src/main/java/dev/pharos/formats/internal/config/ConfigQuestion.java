package dev.pharos.formats.internal.config;

import dev.pharos.wire.value.Bytes;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Asks the readers of a file for a {@link ConfigReport}. They write none otherwise.
 *
 * @param readers the IDs of those who are meant; if empty, all, but none for a trial
 */
public record ConfigQuestion(Kind kind, List<String> readers) {
    /** Volunteers answer within this time. */
    public static final Duration VOLUNTEER_TIME = Duration.ofSeconds(2);

    /** What is asked for. */
    public enum Kind {
        /** A report at once. */
        REPORT,
        /** A report from a few healthy readers. */
        VOLUNTEER,
        /** To use the next contents that have the question's token, and to report. */
        TRY
    }

    public Bytes encode() {
        return Bytes.fromUtf8((kind + " " + String.join(" ", readers)).strip());
    }

    /** Returns nothing for a question that this version doesn't know. */
    public static Optional<ConfigQuestion> parse(Bytes value) {
        List<String> words = List.of(value.toUtf8().strip().split(" "));
        return Stream.of(Kind.values())
                .filter(kind -> kind.name().equals(words.get(0)))
                .findFirst()
                .map(kind -> new ConfigQuestion(kind, words.subList(1, words.size())));
    }

    public boolean isFor(String reader) {
        return (readers.isEmpty() && kind != Kind.TRY) || readers.contains(reader);
    }
}
