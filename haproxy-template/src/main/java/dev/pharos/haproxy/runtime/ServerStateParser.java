package dev.pharos.haproxy.runtime;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Parses the answer to {@code show servers state}. Columns are found by name, because newer versions add some. */
final class ServerStateParser {
    /** The columns of a server state file, in the required order. */
    private static final String COLUMNS = "# be_id be_name srv_id srv_name srv_addr srv_op_state srv_admin_state"
            + " srv_uweight srv_iweight srv_time_since_last_change srv_check_status srv_check_result srv_check_health"
            + " srv_check_state srv_agent_state bk_f_forced_id srv_f_forced_id srv_fqdn srv_port srvrecord srv_use_ssl"
            + " srv_check_port srv_check_addr srv_agent_addr srv_agent_port";

    /** The content of a server state file without servers. */
    static final String EMPTY = "1\n" + COLUMNS + "\n";

    private ServerStateParser() {}

    /**
     * Parses an answer.
     *
     * @throws IOException if it is something else, such as the error that a backend doesn't exist
     */
    static List<ServerState> parse(String answer) throws IOException {
        List<String> lines = answer.lines().toList();
        if (lines.size() < 2 || !lines.get(1).startsWith("# be_id")) {
            throw new IOException("HAProxy told no server states, but '"
                    + answer.lines().findFirst().orElse("") + "'");
        }
        Map<String, Integer> columns = columns(lines.get(1));
        List<ServerState> states = new ArrayList<>(lines.size());
        for (String line : lines.subList(2, lines.size())) {
            states.add(new ServerState(columns, fields(line)));
        }
        return states;
    }

    private static Map<String, Integer> columns(String header) {
        Map<String, Integer> columns = new LinkedHashMap<>();
        fields(header.substring(2)).forEach(column -> columns.put(column, columns.size()));
        return Collections.unmodifiableMap(columns);
    }

    private static List<String> fields(String line) {
        List<String> fields = new ArrayList<>();
        int start = 0;
        for (int space = line.indexOf(' '); space >= 0; space = line.indexOf(' ', start)) {
            fields.add(line.substring(start, space));
            start = space + 1;
        }
        fields.add(line.substring(start));
        return fields;
    }
}
