package dev.pharos.haproxy.runtime;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;

/** The current state of a server: a line of {@code show servers state}. Immutable. */
final class ServerState {
    private static final String FAILED = "2";
    private static final int FORCED_MAINTENANCE = 0x01;
    private static final int FORCED_DRAIN = 0x08;

    private final Map<String, Integer> columns;
    private final List<String> fields;

    ServerState(Map<String, Integer> columns, List<String> fields) {
        this.columns = columns;
        this.fields = fields;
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
