package dev.pharos.server.network.tls;

import dev.pharos.server.config.SecurityOptions.TlsClientAuth;
import dev.pharos.server.config.SecurityOptions.TlsFiles;
import dev.pharos.server.config.SecurityOptions.TlsPolicy;
import dev.pharos.server.observation.log.ServerLog;
import java.util.List;
import java.util.Optional;

/** TLS contexts for tests. */
public final class TestTls {
    private TestTls() {}

    /** Returns a context without certificates of its own, which trusts the CAs of the JVM. */
    public static TlsContext withoutFiles() {
        Optional<String> none = Optional.empty();
        TlsClientAuth anyone = new TlsClientAuth(false, List.of(), List.of(), true);
        TlsFiles files = new TlsFiles(none, none, none, none, none, none, anyone, false);
        return new TlsContext(
                "peers", files, List.of(), new TlsPolicy(List.of(), "TLS1.2", none, 1), () -> {}, ServerLog.silent());
    }
}
