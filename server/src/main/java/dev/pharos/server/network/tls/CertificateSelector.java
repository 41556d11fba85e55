package dev.pharos.server.network.tls;

import dev.pharos.wire.internal.tls.PemFiles.Identity;
import dev.pharos.wire.internal.tls.ReloadingFiles;
import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/** Gives each handshake the certificate and the key that are in the files at that moment. May block. Thread-safe. */
final class CertificateSelector extends X509ExtendedKeyManager {
    private static final String ALIAS = "member";

    private final ReloadingFiles<TlsMaterial> material;

    /** The JDK asks for an alias, its key and its chain on one thread; a reload must not come between them. */
    private static final ThreadLocal<Identity> SELECTED = new ThreadLocal<>();

    CertificateSelector(ReloadingFiles<TlsMaterial> material) {
        this.material = material;
    }

    @Override
    public @Nullable String chooseEngineServerAlias(String keyType, Principal[] issuers, SSLEngine engine) {
        return select(material.refresh().serving(), List.of(keyType));
    }

    @Override
    public @Nullable String chooseEngineClientAlias(String[] keyTypes, Principal[] issuers, SSLEngine engine) {
        return select(material.refresh().dialing(), List.of(keyTypes));
    }

    private static @Nullable String select(Optional<Identity> identity, List<String> keyTypes) {
        if (identity.isEmpty() || !keyTypes.contains(identity.get().key().getAlgorithm())) {
            return null;
        }
        SELECTED.set(identity.get());
        return ALIAS;
    }

    @Override
    public X509Certificate[] getCertificateChain(String alias) {
        return Objects.requireNonNull(SELECTED.get()).certificates();
    }

    @Override
    public PrivateKey getPrivateKey(String alias) {
        return Objects.requireNonNull(SELECTED.get()).key();
    }

    @Override
    public String[] getClientAliases(String keyType, Principal[] issuers) {
        return new String[] {ALIAS};
    }

    @Override
    public String[] getServerAliases(String keyType, Principal[] issuers) {
        return new String[] {ALIAS};
    }

    @Override
    public @Nullable String chooseClientAlias(String[] keyTypes, Principal[] issuers, Socket socket) {
        return null;
    }

    @Override
    public @Nullable String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
        return null;
    }
}
