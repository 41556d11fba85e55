package dev.pharos.cli.frame;

import dev.pharos.cli.frame.output.OutputBuffer;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.wire.internal.SrvResolver;
import dev.pharos.wire.internal.SrvResolver.SrvLookupException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Finds endpoints in the DNS SRV records of a domain. */
public final class SrvEndpointDiscovery {
    private static final String DOMAIN = "discovery-srv";
    private static final String HTTPS = "https://";
    private static final String HTTP = "http://";

    private final SrvResolver resolver;
    private final OutputBuffer err;

    SrvEndpointDiscovery(SrvResolver resolver, OutputBuffer err) {
        this.resolver = resolver;
        this.err = err;
    }

    /** Uses the name servers of the system, or those of the property {@code pharos.name-servers}. */
    public static SrvEndpointDiscovery ofThisProcess(OutputBuffer err) {
        return new SrvEndpointDiscovery(SrvResolver.fromSystemProperty(), err);
    }

    static boolean isEnabled(ParsedArguments arguments) {
        return !arguments.string(DOMAIN).isEmpty();
    }

    /** The name that server certificates must have: the domain, if insecure endpoints are not accepted. */
    static Optional<String> serverName(ParsedArguments arguments) {
        return isEnabled(arguments) && !arguments.isTrue("insecure-discovery")
                ? Optional.of(arguments.string(DOMAIN))
                : Optional.empty();
    }

    /**
     * The endpoints, those with TLS first. Insecure ones are only included if {@code --insecure-discovery} allows it;
     * otherwise a warning names them, and the list may be empty.
     *
     * @throws ExitException if there are no records
     */
    public List<String> endpoints(ParsedArguments arguments) {
        String name = arguments.string("discovery-srv-name");
        String service = (name.isEmpty() ? "" : "-" + name) + "._tcp." + arguments.string(DOMAIN);
        List<String> found = new ArrayList<>();
        List<String> failures = new ArrayList<>();
        lookUp("_etcd-client-ssl" + service, HTTPS, found, failures);
        lookUp("_etcd-client" + service, HTTP, found, failures);
        if (failures.size() == 2) {
            throw ExitException.error("dns lookup errors: " + String.join(" and ", failures));
        }
        if (!arguments.isTrue("insecure-discovery")) {
            found.removeIf(this::isInsecure);
        }
        return List.copyOf(found);
    }

    private void lookUp(String service, String scheme, List<String> found, List<String> failures) {
        try {
            // The host name ends with a dot, as in the output of etcd's tool.
            resolver.resolve(service).forEach(record -> found.add(scheme + record.host() + ".:" + record.port()));
        } catch (SrvLookupException lookupException) {
            failures.add(String.valueOf(lookupException.getMessage()));
        }
    }

    private boolean isInsecure(String endpoint) {
        boolean isInsecure = endpoint.startsWith(HTTP);
        if (isInsecure) {
            err.line("ignoring discovered insecure endpoint \"" + endpoint + "\"")
                    .flush();
        }
        return isInsecure;
    }
}
