package dev.pharos.wire.internal;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Properties;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.naming.Context;
import javax.naming.NameNotFoundException;
import javax.naming.NamingEnumeration;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.directory.DirContext;
import javax.naming.directory.InitialDirContext;

/**
 * Looks up DNS SRV records through the DNS provider of the JDK. Thread-safe. A lookup blocks until a name server
 * responds, or fails after some seconds for each name server.
 *
 * <pre>
 *   _etcd-server-ssl[-NAME]._tcp.DOMAIN    peer addresses of the members, with TLS
 *   _etcd-server[-NAME]._tcp.DOMAIN        peer addresses of the members, without TLS
 *   _etcd-client-ssl[-NAME]._tcp.DOMAIN    client addresses of the members, with TLS
 *   _etcd-client[-NAME]._tcp.DOMAIN        client addresses of the members, without TLS
 * </pre>
 */
public final class SrvResolver {
    /**
     * The system property with the name servers to query, as {@code host:port,host:port}. By default, the name servers
     * of the system are used.
     */
    private static final String PROPERTY = "pharos.name-servers";

    private static final String SRV = "SRV";

    /** Valid service names. JNDI would interpret other characters. */
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_-]+(\\.[A-Za-z0-9_-]+)*");

    private final Properties environment = new Properties();

    private SrvResolver(String urls) {
        environment.setProperty(Context.INITIAL_CONTEXT_FACTORY, "com.sun.jndi.dns.DnsContextFactory");
        environment.setProperty(Context.PROVIDER_URL, urls);
        // The first wait is in milliseconds, and each retry waits twice as long as the one before.
        environment.setProperty("com.sun.jndi.dns.timeout.initial", "1000");
        environment.setProperty("com.sun.jndi.dns.timeout.retries", "3");
    }

    /**
     * Uses the name servers in the system property {@code pharos.name-servers}, or those of the system if it isn't set.
     */
    public static SrvResolver fromSystemProperty() {
        return of(System.getProperty(PROPERTY, ""));
    }

    /**
     * Uses the given name servers.
     *
     * @param servers {@code host:port} of each one, separated by commas; if empty, the name servers of the system
     */
    public static SrvResolver of(String servers) {
        return new SrvResolver(
                servers.isBlank()
                        ? "dns:"
                        : Arrays.stream(servers.split(",", -1))
                                .map(server -> "dns://" + server.strip())
                                .collect(Collectors.joining(" ")));
    }

    /** The service has no SRV record, or no name server responded. */
    public static final class SrvLookupException extends Exception {
        private static final long serialVersionUID = 1L;

        SrvLookupException(String name, String reason) {
            super("lookup " + name + ": " + reason);
        }
    }

    /**
     * Looks up the records of a service such as {@code _service._tcp.example.org}, sorted by priority and weight.
     *
     * @throws SrvLookupException if there is no record, or no name server responds
     */
    public List<SrvRecord> resolve(String service) throws SrvLookupException {
        String name = service.endsWith(".") ? service.substring(0, service.length() - 1) : service;
        if (!NAME.matcher(name).matches()) {
            throw new SrvLookupException(name, "no such host");
        }
        try {
            List<SrvRecord> found = query(name);
            if (found.isEmpty()) {
                throw new SrvLookupException(name, "no such host");
            }
            found.sort(SrvRecord.ORDER);
            return found;
        } catch (NameNotFoundException unknown) {
            throw new SrvLookupException(name, "no such host");
        } catch (NamingException failed) {
            throw new SrvLookupException(name, reasonOf(failed));
        } catch (IllegalArgumentException malformed) {
            throw new SrvLookupException(name, String.valueOf(malformed.getMessage()));
        }
    }

    // The context belongs to the DNS provider and returns only strings, so no remote object can be loaded.
    @SuppressWarnings("BanJNDI")
    private List<SrvRecord> query(String name) throws NamingException {
        List<SrvRecord> found = new ArrayList<>();
        DirContext servers = new InitialDirContext(environment);
        try {
            Attribute records = servers.getAttributes(name, new String[] {SRV}).get(SRV);
            if (records != null) {
                NamingEnumeration<?> each = records.getAll();
                while (each.hasMore()) {
                    found.add(SrvRecord.parse(String.valueOf(each.next())));
                }
            }
        } finally {
            servers.close();
        }
        return found;
    }

    private static String reasonOf(NamingException failed) {
        Throwable root = failed.getRootCause();
        String reason = failed.getExplanation() == null ? failed.getClass().getSimpleName() : failed.getExplanation();
        return root == null ? reason : reason + " (" + root + ")";
    }
}
