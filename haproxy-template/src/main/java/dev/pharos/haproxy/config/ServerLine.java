package dev.pharos.haproxy.config;

import java.util.List;

/**
 * A {@code server} line of a backend.
 *
 * @param options the options of the line and those inherited from {@code default-server}
 */
public record ServerLine(String name, ServerAddress address, ServerLineOptions options) {
    private static final int BEFORE_OPTIONS = 3;

    /** Missing words become empty ones: HAProxy reports invalid lines. */
    static ServerLine of(List<String> words, ServerLineOptions defaults) {
        String name = words.size() > 1 ? words.get(1) : "";
        String address = words.size() > 2 ? words.get(2) : "";
        List<String> own = words.subList(Math.min(BEFORE_OPTIONS, words.size()), words.size());
        return new ServerLine(name, ServerAddress.of(address), defaults.with(own));
    }

    public boolean isDisabled() {
        return options.has("disabled");
    }

    /** Returns the same server in maintenance. */
    public ServerLine disabled() {
        return new ServerLine(name, address, options.with(List.of("disabled")));
    }

    /** Returns the weight; HAProxy's default is 1. */
    public String weight() {
        return options.value("weight").orElse("1");
    }

    /**
     * The address of a server, as it is written.
     *
     * @param host a name or an IP address, without brackets
     * @param port empty if HAProxy uses the port that the client connected to
     */
    public record ServerAddress(String host, String port) {
        private static final String IP4 = "[0-9]{1,3}(\\.[0-9]{1,3}){3}";
        private static final String IP6 = "[0-9a-fA-F:.]*:[0-9a-fA-F:.]*";

        static ServerAddress of(String word) {
            String plain =
                    word.startsWith("ipv4@") || word.startsWith("ipv6@") ? word.substring("ipv4@".length()) : word;
            int colon = plain.lastIndexOf(':');
            if (colon < 0 || plain.endsWith("]")) {
                return new ServerAddress(withoutBrackets(plain), "");
            }
            return new ServerAddress(withoutBrackets(plain.substring(0, colon)), plain.substring(colon + 1));
        }

        private static String withoutBrackets(String host) {
            return host.startsWith("[") && host.endsWith("]") ? host.substring(1, host.length() - 1) : host;
        }

        /** Returns whether it is an IP address with a port, so that no name has to be resolved. */
        public boolean isLiteral() {
            return (host.matches(IP4) || host.matches(IP6)) && port.matches("[0-9]+");
        }

        @Override
        public String toString() {
            String shown = host.contains(":") ? "[" + host + "]" : host;
            return port.isEmpty() ? shown : shown + ":" + port;
        }
    }
}
