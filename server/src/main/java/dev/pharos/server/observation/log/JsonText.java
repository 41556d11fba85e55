package dev.pharos.server.observation.log;

import dev.pharos.runtime.text.JsonEscaping;
import dev.pharos.wire.internal.GoDuration;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;

/** Writes values as JSON with the same escapes as etcd's log. */
final class JsonText {

    private JsonText() {}

    /**
     * Appends a boolean, number, duration, collection or map, the message of a throwable, or the text of any other
     * object.
     */
    static void appendValue(StringBuilder out, Object value) {
        if (value instanceof Boolean || (value instanceof Number number && Double.isFinite(number.doubleValue()))) {
            out.append(value);
        } else if (value instanceof Duration duration) {
            appendString(out, GoDuration.format(duration));
        } else if (value instanceof Collection<?> list) {
            appendList(out, list);
        } else if (value instanceof Map<?, ?> map) {
            appendMap(out, map);
        } else if (value instanceof Throwable thrown) {
            appendString(out, describe(thrown));
        } else {
            appendString(out, String.valueOf(value));
        }
    }

    /** The message of a throwable, or its class name if it has no message. */
    static String describe(Throwable thrown) {
        String message = thrown.getMessage();
        return message == null || message.isBlank() ? thrown.getClass().getName() : message;
    }

    private static void appendList(StringBuilder out, Collection<?> values) {
        out.append('[');
        String separator = "";
        for (Object element : values) {
            out.append(separator);
            appendValue(out, element);
            separator = ",";
        }
        out.append(']');
    }

    private static void appendMap(StringBuilder out, Map<?, ?> values) {
        out.append('{');
        String separator = "";
        for (Map.Entry<?, ?> element : values.entrySet()) {
            out.append(separator);
            appendString(out, String.valueOf(element.getKey()));
            out.append(':');
            appendValue(out, element.getValue());
            separator = ",";
        }
        out.append('}');
    }

    static void appendString(StringBuilder out, String text) {
        JsonEscaping.SERVER_LOG.appendQuoted(out, text);
    }
}
