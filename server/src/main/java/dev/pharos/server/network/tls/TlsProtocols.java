package dev.pharos.server.network.tls;

import dev.pharos.server.config.SecurityOptions.TlsPolicy;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocketFactory;

/** The TLS versions and cipher suites of a member, by their names in the JDK. */
record TlsProtocols(List<String> versions, List<String> cipherSuites) {
    /** As in etcd, these can't be configured. */
    private static final List<String> TLS_13_SUITES =
            List.of("TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256");

    /** Those with forward secrecy and authenticated encryption. */
    private static final List<String> DEFAULT_TLS_12_SUITES = List.of(
            "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256",
            "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256",
            "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384",
            "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384",
            "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256",
            "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256");

    /** @throws IllegalArgumentException if the JDK doesn't offer one of the suites */
    static TlsProtocols of(TlsPolicy policy) {
        List<String> versions = new ArrayList<>();
        if (!policy.maxVersion().orElse("").equals("TLS1.2")) {
            versions.add("TLSv1.3");
        }
        if (!policy.minVersion().equals("TLS1.3")) {
            versions.add("TLSv1.2");
        }
        Stream<String> chosen = policy.cipherSuites().isEmpty()
                ? DEFAULT_TLS_12_SUITES.stream()
                : policy.cipherSuites().stream().map(TlsProtocols::jdkName);
        return new TlsProtocols(
                List.copyOf(versions),
                Stream.concat(TLS_13_SUITES.stream(), chosen).distinct().toList());
    }

    /** Go has a second, shorter name for the suites with ChaCha20. */
    private static String jdkName(String goName) {
        String name = goName.endsWith("_POLY1305") ? goName + "_SHA256" : goName;
        if (!List.of(((SSLSocketFactory) SSLSocketFactory.getDefault()).getSupportedCipherSuites())
                .contains(name)) {
            throw new IllegalArgumentException("unexpected TLS cipher suite \"" + goName
                    + "\" in --cipher-suites; recommended are " + String.join(",", DEFAULT_TLS_12_SUITES));
        }
        return name;
    }

    SSLParameters parameters() {
        SSLParameters parameters =
                new SSLParameters(cipherSuites.toArray(String[]::new), versions.toArray(String[]::new));
        parameters.setUseCipherSuitesOrder(true);
        return parameters;
    }
}
