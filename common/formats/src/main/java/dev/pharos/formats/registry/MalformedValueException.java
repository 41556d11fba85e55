package dev.pharos.formats.registry;

import dev.pharos.wire.Internal;

/**
 * Thrown if a value in the registry can't be parsed.
 *
 * @hidden
 */
@Internal
public final class MalformedValueException extends RuntimeException {
    private static final long serialVersionUID = 1;
    private static final int MAX_CHARS = 200;

    MalformedValueException(String text, Throwable cause) {
        super("cannot parse the value (" + excerpt(String.valueOf(cause.getMessage())) + "): " + excerpt(text), cause);
    }

    /** The message goes to the log of every consumer, so it is one short line. */
    private static String excerpt(String text) {
        String start = text.length() > MAX_CHARS ? text.substring(0, MAX_CHARS) + "..." : text;
        return start.replaceAll("\\p{Cc}", " ");
    }
}
