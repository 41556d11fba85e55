package dev.pharos.failpoints;

import dev.pharos.kvstore.failpoint.Failpoint;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Enables failpoints from environment variables at startup.
 *
 * <table>
 * <caption>Variables</caption>
 * <tr><td>{@code GOFAIL_FAILPOINTS}, {@code PHAROS_FAILPOINTS}</td><td>{@code a=panic;b=sleep("1s")}</td></tr>
 * <tr><td>{@code GOFAIL_HTTP}</td><td>{@code host:port} of the HTTP endpoint; the default host is loopback</td></tr>
 * </table>
 */
public final class FailpointEnvironment {
    private static final Logger LOG = System.getLogger(FailpointEnvironment.class.getName());

    private static final List<String> VARIABLES = List.of("GOFAIL_FAILPOINTS", "PHAROS_FAILPOINTS");
    private static final String ENDPOINT = "GOFAIL_HTTP";

    /** Matches one {@code name=term}. A semicolon in quotes doesn't end the term. */
    private static final Pattern SETTING = Pattern.compile("\\s*([^=;]*)=((?:[^\";]|\"[^\"]*\")*)(?:;|$)");

    private static final Pattern ADDRESS = Pattern.compile("(?:\\[([^\\]]*)\\]|([^:]*)):(\\d{1,5})");

    private final Map<String, String> environment;

    public FailpointEnvironment(Map<String, String> environment) {
        this.environment = Map.copyOf(environment);
    }

    /**
     * Enables the failpoints in the variables. Unknown names are logged and ignored, because test tools also name
     * failpoints of other releases.
     *
     * @throws InvalidFailpointTermException if a variable is malformed; the failpoints before the malformed part are
     *     enabled
     */
    public void activate() {
        for (String variable : VARIABLES) {
            String settings = environment.getOrDefault(variable, "").strip();
            Matcher setting = SETTING.matcher(settings);
            int end = 0;
            while (end < settings.length()) {
                if (!setting.region(end, settings.length()).lookingAt()) {
                    throw new InvalidFailpointTermException(
                            variable + ": expected name=term at '" + settings.substring(end) + "'");
                }
                activate(setting.group(1).strip(), setting.group(2));
                end = setting.end();
            }
        }
    }

    private static void activate(String name, String term) {
        Optional<Failpoint> point = Failpoint.find(name);
        if (point.isPresent()) {
            Gofail.enable(point.get(), term);
        } else {
            LOG.log(Level.WARNING, "unknown failpoint {0}; its term is ignored", name);
        }
    }

    /**
     * Returns the address of the HTTP endpoint, if one is configured.
     *
     * @throws InvalidFailpointTermException if the variable isn't {@code host:port}
     */
    public Optional<InetSocketAddress> endpoint() {
        String text = environment.getOrDefault(ENDPOINT, "").strip();
        if (text.isEmpty()) {
            return Optional.empty();
        }
        Matcher address = ADDRESS.matcher(text);
        if (!address.matches() || Integer.parseInt(address.group(3)) > 65535) {
            throw new InvalidFailpointTermException(ENDPOINT + ": expected host:port, found '" + text + "'");
        }
        String bracketed = address.group(1);
        String host = bracketed == null ? address.group(2) : bracketed;
        String hostOrLocalhost = host == null || host.isEmpty() ? "localhost" : host;
        return Optional.of(new InetSocketAddress(hostOrLocalhost, Integer.parseInt(address.group(3))));
    }
}
