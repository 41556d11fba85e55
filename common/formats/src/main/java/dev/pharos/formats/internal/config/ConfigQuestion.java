package dev.pharos.formats.internal.config;

import dev.pharos.wire.value.Bytes;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Asks the readers of a file for a {@link ConfigReport}. Readers write reports only on request.
 *
 * @param readers the IDs of the addressed readers. An empty list means all readers, but no reader for a trial
 */
public record ConfigQuestion(Kind kind, List<String> readers) {
    /** Volunteers respond within this time. */
    public static final Duration VOLUNTEER_TIME = Duration.ofSeconds(2);

    /** The type of a question. */
    public enum Kind {
        /** Requests an immediate report. */
        REPORT,
        /** Requests a report from a few healthy readers. */
        VOLUNTEER,
        /** Asks the readers to apply the staged files that have the question's token, and to report. */
        TRY
    }

    public Bytes encode() {
        return Bytes.fromUtf8((kind + " " + String.join(" ", readers)).strip());
    }

    /** Returns an empty result for a type of question that this version does not support. */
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
