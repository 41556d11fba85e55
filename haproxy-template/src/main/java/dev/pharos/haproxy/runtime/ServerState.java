package dev.pharos.haproxy.runtime;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The current state of a server: a line of {@code show servers state}. Immutable. */
record ServerState(Map<String, Integer> columns, List<String> fields) {
    private static final String FAILED = "2";
    private static final int FORCED_MAINTENANCE = 0x01;
    private static final int FORCED_DRAIN = 0x08;

    /** The columns of a server state file, in the required order. */
    private static final String COLUMNS = "# be_id be_name srv_id srv_name srv_addr srv_op_state srv_admin_state"
            + " srv_uweight srv_iweight srv_time_since_last_change srv_check_status srv_check_result srv_check_health"
            + " srv_check_state srv_agent_state bk_f_forced_id srv_f_forced_id srv_fqdn srv_port srvrecord srv_use_ssl"
            + " srv_check_port srv_check_addr srv_agent_addr srv_agent_port";

    /** The content of a server state file without servers. */
    static final String EMPTY_FILE = "1\n" + COLUMNS + "\n";

    /**
     * Parses the response to {@code show servers state}. Columns are found by name, because newer versions add some.
     *
     * @throws IOException if it is something else, such as the error that a backend doesn't exist
     */
    static List<ServerState> parseAll(String answer) throws IOException {
        List<String> lines = answer.lines().toList();
        if (lines.size() < 2 || !lines.get(1).startsWith("# be_id")) {
            throw new IOException("unexpected response from HAProxy to `show servers state`: '"
                    + answer.lines().findFirst().orElse("") + "'");
        }
        Map<String, Integer> columns = new HashMap<>();
        List.of(lines.get(1).substring(2).split(" ", -1)).forEach(column -> columns.put(column, columns.size()));
        return lines.stream()
                .skip(2)
                .map(line -> new ServerState(columns, List.of(line.split(" ", -1))))
                .toList();
    }

    /** Returns the value of a column, named as in HAProxy's manual; {@code -} if HAProxy doesn't report it. */
    String field(String column) {
        Integer place = columns.get(column);
        return place == null || place >= fields.size() ? "-" : fields.get(place);
    }

    String backend() {
        return field("be_name");
    }

    String name() {
        return field("srv_name");
    }

    /** Returns the name in HAProxy's commands: {@code backend/server}. */
    String server() {
        return backend() + "/" + name();
    }

    String address() {
        return field("srv_addr");
    }

    String port() {
        return field("srv_port");
    }

    String weight() {
        return field("srv_uweight");
    }

    /**
     * Returns whether a command has put the server into maintenance: it gets no requests and no health checks.
     * Maintenance from the configuration has another flag, which is never cleared and so says nothing about the current
     * state.
     */
    boolean isInMaintenance() {
        return has(FORCED_MAINTENANCE);
    }

    /** Returns whether the server gets no new sessions. */
    boolean isDrained() {
        return has(FORCED_DRAIN);
    }

    private boolean has(int flags) {
        String state = field("srv_admin_state");
        return !state.equals("-") && (Integer.parseInt(state) & flags) != 0;
    }

    /** Returns whether the server has this IP address and port. Different spellings of an IPv6 address are equal. */
    boolean isAt(String host, String port) {
        return port().equals(port) && (address().equals(host) || isSameAddress(host));
    }

    private boolean isSameAddress(String host) {
        try {
            return host.contains(":")
                    && address().contains(":")
                    && InetAddress.getByName(host).equals(InetAddress.getByName(address()));
        } catch (UnknownHostException noAddress) {
            return false;
        }
    }

    /** Returns whether a health check has failed and taken the server out of service. */
    boolean isDown() {
        return field("srv_op_state").equals("0") && field("srv_check_result").equals(FAILED) && !isInMaintenance();
    }
}
