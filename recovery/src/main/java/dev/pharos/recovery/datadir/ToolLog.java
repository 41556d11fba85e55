package dev.pharos.recovery.datadir;

import dev.pharos.runtime.text.JsonEscaping;
import java.io.PrintStream;
import java.time.Clock;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;

/** The log of {@code etcdutl} on standard error, in the console format of zap, which etcd's tool uses. */
public final class ToolLog {

    private final PrintStream out;
    private final Clock clock;

    public ToolLog(PrintStream out, Clock clock) {
        this.out = out;
        this.clock = clock;
    }

    /** The fields after a message, in order: numbers, booleans, lists, and everything else as text. */
    public static final class Fields {
        private final Map<String, Object> values = new LinkedHashMap<>();

        public Fields with(String name, Object value) {
            values.put(name, value);
            return this;
        }

        private String json() {
            StringJoiner members = new StringJoiner(", ", "{", "}");
            values.forEach((name, value) -> members.add(quote(name) + ": " + json(value)));
            return values.isEmpty() ? "" : "\t" + members;
        }

        private static String json(Object value) {
            if (value instanceof Number || value instanceof Boolean) {
                return value.toString();
            }
            return value instanceof List<?> list
                    ? "[" + String.join(", ", list.stream().map(Fields::json).toList()) + "]"
                    : quote(value.toString());
        }
    }

    /** Quotes a JSON string as zap does: unlike Go's encoder it leaves {@code <}, {@code >} and {@code &} alone. */
    private static String quote(String text) {
        return JsonEscaping.TOOL_LOG.quote(text);
    }

    /**
     * Logs a message with its fields.
     *
     * @param caller the source file that etcd's tool names in this line
     */
    public void info(String caller, String message, Fields fields) {
        line("info", caller, message, fields);
    }

    public void warn(String caller, String message, Fields fields) {
        line("warn", caller, message, fields);
    }

    void error(String caller, String message, Fields fields) {
        line("error", caller, message, fields);
    }

    private void line(String level, String caller, String message, Fields fields) {
        String time = DateTimeFormatter.ISO_OFFSET_DATE_TIME.format(
                clock.instant().truncatedTo(ChronoUnit.SECONDS).atZone(clock.getZone()));
        out.print(time + '\t' + level + '\t' + caller + '\t' + message + fields.json() + '\n');
        out.flush();
    }
}
