package dev.pharos.failpoints;

import dev.pharos.kvstore.failpoint.Failpoint;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Optional;

/** Enables failpoints with the terms of gofail, such as {@code 3*off->panic}. */
public final class Gofail implements Failpoint.Controller {
    /** Creates the controller. The server finds it as a service. */
    public Gofail() {}

    /**
     * Enables a failpoint and resets its counters.
     *
     * @throws InvalidFailpointTermException if the term is malformed; the failpoint is unchanged then
     */
    public static void enable(Failpoint point, String term) {
        point.enable(FailpointActionChain.parse(term));
    }

    /** Returns the term of a failpoint, or an empty string if it has none. */
    public static String term(Failpoint point) {
        return point.action().orElse(null) instanceof FailpointActionChain chain ? chain.text() : "";
    }

    @Override
    public void start(Map<String, String> environment) throws InterruptedException {
        FailpointEnvironment variables = new FailpointEnvironment(environment);
        variables.activate();
        Optional<InetSocketAddress> endpoint = variables.endpoint();
        if (endpoint.isPresent()) {
            FailpointEndpoint.open(endpoint.get());
        }
    }
}
