package dev.pharos.client.internal.channel;

import dev.pharos.wire.internal.tls.ClientTls;
import dev.pharos.wire.internal.tls.ReloadingFiles;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.ApplicationProtocolNegotiator;
import io.netty.handler.ssl.SslContext;
import java.lang.System.Logger.Level;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSessionContext;

/**
 * An {@link SslContext} that uses the newest certificate files for each new connection. If they can't be used, for
 * example because only one of them has been written yet, it keeps the previous content and logs a warning.
 *
 * <p>Each new connection checks the files' timestamps on the network thread. This takes microseconds on a local disk;
 * don't put the files on a network file system. Thread-safe.
 */
final class ReloadingSslContext extends SslContext {
    private static final String RELOAD_FAILED = "changed TLS files can't be used; the previous content stays in use: ";

    private final ReloadingFiles<SslContext> context;

    /** @throws IllegalArgumentException if the files can't be used */
    ReloadingSslContext(ClientTls tls) {
        this.context = new ReloadingFiles<>(
                tls.files(),
                tls::loadForGrpc,
                reason -> System.getLogger(ReloadingSslContext.class.getName())
                        .log(Level.WARNING, RELOAD_FAILED + reason));
    }

    /** Describes why the changed files couldn't be loaded; empty if there is no problem. */
    String reloadFailure() {
        String reason = context.failure();
        return reason.isEmpty() ? "" : RELOAD_FAILED + reason;
    }

    @Override
    public SSLEngine newEngine(ByteBufAllocator buffers) {
        return context.refresh().newEngine(buffers);
    }

    @Override
    public SSLEngine newEngine(ByteBufAllocator buffers, String host, int port) {
        return context.refresh().newEngine(buffers, host, port);
    }

    @Override
    public boolean isClient() {
        return true;
    }

    /** These properties don't depend on the files. */
    @Override
    public List<String> cipherSuites() {
        return context.latest().cipherSuites();
    }

    // Netty's abstract method has a deprecated return type.
    @SuppressWarnings("deprecation")
    @Override
    public ApplicationProtocolNegotiator applicationProtocolNegotiator() {
        return context.latest().applicationProtocolNegotiator();
    }

    @Override
    public SSLSessionContext sessionContext() {
        return context.latest().sessionContext();
    }
}
