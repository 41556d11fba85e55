package dev.pharos.benchmarks.load;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pharos.wire.internal.tls.PemFiles;
import dev.pharos.wire.internal.tls.PemFiles.Identity;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import javax.net.ssl.SSLException;

/**
 * Measures the processor time that a server spends on TLS, in memory: with the JDK, and with netty-tcnative if that is
 * on the class path. The arguments are the files of a certificate and its key.
 */
public final class TlsProviderMain {
    private static final int HANDSHAKES = 500;
    private static final int EXCHANGES = 100_000;
    private static final int RECORD_BYTES = 400;
    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

    private final EmbeddedChannel client;
    private final EmbeddedChannel server;

    private TlsProviderMain(SslContext clientContext, SslContext serverContext) {
        server = new EmbeddedChannel(serverContext.newHandler(ByteBufAllocator.DEFAULT));
        client = new EmbeddedChannel(clientContext.newHandler(ByteBufAllocator.DEFAULT));
    }

    public static void main(String[] arguments) throws SSLException {
        PrintStream out = new PrintStream(new FileOutputStream(FileDescriptor.out), true, UTF_8);
        Identity identity = PemFiles.loadIdentity(Path.of(arguments[0]), Path.of(arguments[1]));
        SslContext client = SslContextBuilder.forClient()
                .trustManager(identity.certificates())
                .endpointIdentificationAlgorithm(null)
                .build();
        for (SslProvider provider :
                OpenSsl.isAvailable() ? List.of(SslProvider.JDK, SslProvider.OPENSSL) : List.of(SslProvider.JDK)) {
            SslContext server = SslContextBuilder.forServer(identity.key(), identity.certificates())
                    .sslProvider(provider)
                    .build();
            for (int round = 0; round < 4; round++) {
                long handshakes = LongStream.generate(() -> new TlsProviderMain(client, server).run(0))
                        .limit(HANDSHAKES)
                        .sum();
                long exchanges = new TlsProviderMain(client, server).run(EXCHANGES);
                out.printf(
                        "%s: %.0f us per handshake, %.1f us per exchange%n",
                        provider, handshakes / 1e3 / HANDSHAKES, exchanges / 1e3 / EXCHANGES);
            }
        }
    }

    /** Shakes hands, has the server echo some records, and returns the server's time in nanoseconds. */
    private long run(int exchanges) {
        long nanos = roundTrip() + roundTrip();
        for (int i = 0; i < exchanges; i++) {
            client.writeOutbound(client.alloc().buffer().writeZero(RECORD_BYTES));
            nanos += roundTrip();
        }
        client.finishAndReleaseAll();
        server.finishAndReleaseAll();
        return nanos;
    }

    private long roundTrip() {
        long start = THREADS.getCurrentThreadCpuTime();
        drain(client.outboundMessages(), server::writeInbound);
        drain(server.inboundMessages(), server::writeOutbound);
        long nanos = THREADS.getCurrentThreadCpuTime() - start;
        drain(server.outboundMessages(), client::writeInbound);
        client.releaseInbound();
        return nanos;
    }

    private static void drain(Queue<Object> messages, Consumer<Object> target) {
        while (!messages.isEmpty()) {
            target.accept(messages.remove());
        }
    }
}
