package dev.pharos.server.network.tls;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/** Reads the common name and the subject alternative names (SANs) of certificates. */
public final class CertificateNames {
    // RFC 5280, 4.2.1.6
    private static final int DNS_NAME = 2;
    private static final int IP_ADDRESS = 7;

    private static final String COMMON_NAME_KEY = "pharos.common-name";

    private CertificateNames() {}

    /** Returns the common name of the other side's verified certificate; empty if there is none. */
    public static String commonName(SSLSession session) {
        if (session.getValue(COMMON_NAME_KEY) instanceof String known) {
            return known;
        }
        List<X509Certificate> chain = peerChain(session);
        String name = chain.isEmpty() ? "" : commonName(chain.get(0));
        session.putValue(COMMON_NAME_KEY, name);
        return name;
    }

    /** Of several common names, the last one counts, as in etcd. */
    static String commonName(X509Certificate certificate) {
        try {
            String name = "";
            for (Rdn part : new LdapName(certificate.getSubjectX500Principal().getName()).getRdns()) {
                Attribute attribute = part.toAttributes().get("CN");
                if (attribute != null) {
                    name = attribute.get() instanceof String text ? text : "";
                }
            }
            return name;
        } catch (NamingException malformed) {
            return "";
        }
    }

    static List<X509Certificate> peerChain(SSLSession session) {
        try {
            return Arrays.stream(session.getPeerCertificates())
                    .map(X509Certificate.class::cast)
                    .toList();
        } catch (SSLPeerUnverifiedException noCertificate) {
            return List.of();
        }
    }

    /** Whether a SAN covers a host name or an IP address. A wildcard stands for exactly one label. */
    static boolean covers(X509Certificate certificate, String host) throws CertificateException {
        byte[] address = NetUtil.createByteArrayFromIpAddressString(host);
        if (address != null) {
            return names(certificate, IP_ADDRESS).stream()
                    .anyMatch(ip -> Arrays.equals(address, NetUtil.createByteArrayFromIpAddressString(ip)));
        }
        int dot = host.indexOf('.');
        return names(certificate, DNS_NAME).stream()
                .anyMatch(name ->
                        name.equalsIgnoreCase(host) || (dot > 0 && name.equalsIgnoreCase("*" + host.substring(dot))));
    }

    /**
     * Whether a certificate may be used from an address: it has no SANs, names the address, or has a name that resolves
     * to it. Blocks while names are looked up.
     */
    static boolean allowsAddress(X509Certificate certificate, InetAddress address) throws CertificateException {
        List<String> hosts = names(certificate, DNS_NAME);
        if ((hosts.isEmpty() && names(certificate, IP_ADDRESS).isEmpty())
                || covers(certificate, address.getHostAddress())) {
            return true;
        }
        // A wildcard needs a reverse lookup, which the JDK confirms by a forward one.
        return hosts.stream()
                .anyMatch(host -> host.startsWith("*.")
                        ? address.getCanonicalHostName().endsWith(host.substring(1))
                        : resolvesTo(host, address));
    }

    private static boolean resolvesTo(String host, InetAddress address) {
        try {
            return List.of(InetAddress.getAllByName(host)).contains(address);
        } catch (UnknownHostException unknown) {
            return false;
        }
    }

    private static List<String> names(X509Certificate certificate, int type) throws CertificateException {
        Collection<List<?>> names = certificate.getSubjectAlternativeNames();
        return names == null
                ? List.of()
                : names.stream()
                        .filter(name -> name.get(0).equals(type))
                        .map(name -> String.valueOf(name.get(1)))
                        .toList();
    }
}
