package dev.pharos.server.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.server.observation.log.LogLevel;
import dev.pharos.server.observation.log.LogOptions.LogFormat;
import dev.pharos.server.observation.log.ServerLog;
import dev.pharos.testkit.selection.Prerequisites;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollDomainDatagramChannel;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.unix.DomainDatagramPacket;
import io.netty.channel.unix.DomainSocketAddress;
import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ServiceNotifierTest {
    @TempDir
    private Path directory;

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ServerLog log = ServerLog.into(out, LogLevel.INFO, LogFormat.JSON, Clock.systemUTC());
    private final BlockingQueue<String> received = new LinkedBlockingQueue<>();
    private MultiThreadIoEventLoopGroup group;

    @BeforeEach
    void requireEpoll() {
        Prerequisites.require(Epoll.isAvailable(), "Netty's epoll transport");
        group = new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
    }

    @AfterEach
    void stop() throws InterruptedException {
        if (group != null) {
            group.shutdownGracefully(0, 5, TimeUnit.SECONDS).await();
        }
    }

    private void listen(String path) throws InterruptedException {
        Channel channel = new Bootstrap()
                .group(group)
                .channel(EpollDomainDatagramChannel.class)
                .handler(new SimpleChannelInboundHandler<DomainDatagramPacket>() {
                    @Override
                    protected void channelRead0(ChannelHandlerContext context, DomainDatagramPacket packet) {
                        received.add(packet.content().toString(UTF_8));
                    }
                })
                .bind(new DomainSocketAddress(path))
                .sync()
                .channel();
        assertThat(channel.isActive()).isTrue();
    }

    private void notifySocket(String socket) {
        ServiceNotifier notifier = new ServiceNotifier(Map.of("NOTIFY_SOCKET", socket), log);
        notifier.ready();
        notifier.stopping();
        log.close();
    }

    @Test
    void ready_and_stopping_are_sent_as_datagrams() throws InterruptedException {
        String path = directory.resolve("notify").toString();
        listen(path);
        notifySocket(path);
        assertThat(received.poll(20, TimeUnit.SECONDS)).isEqualTo("READY=1");
        assertThat(received.poll(20, TimeUnit.SECONDS)).isEqualTo("STOPPING=1");
        assertThat(out.toString(UTF_8)).contains("notifying init daemon", "successfully notified init daemon");
    }

    @Test
    void a_socket_in_the_abstract_namespace_is_notified() throws InterruptedException {
        String name = "pharos-" + directory.getFileName();
        listen("\0" + name);
        notifySocket("@" + name);
        assertThat(received.poll(20, TimeUnit.SECONDS)).isEqualTo("READY=1");
    }

    @Test
    void a_missing_socket_causes_a_warning() {
        notifySocket(directory.resolve("none").toString());
        assertThat(out.toString(UTF_8))
                .contains("failed to notify the init daemon")
                .doesNotContain("successfully notified");
    }

    @Test
    void an_unsupported_address_causes_a_warning() {
        notifySocket("vsock:2:1234");
        assertThat(out.toString(UTF_8)).contains("not the address of a Unix domain socket");
    }

    @Test
    void without_the_variable_nothing_is_sent() {
        new ServiceNotifier(Map.of(), log).ready();
        log.close();
        assertThat(out.toString(UTF_8)).contains("successfully notified init daemon");
        assertThat(received).isEmpty();
    }
}
