package dev.pharos.cli.training;

import dev.pharos.cli.frame.ProcessContext;
import dev.pharos.runtime.process.RawProcessArguments;
import io.grpc.BindableService;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.util.concurrent.Future;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/** Runs a program against a gRPC server with stub services, and discards the output. */
final class TrainingServer {
    private TrainingServer() {}

    /** Runs the program with one command line. */
    interface ProgramRun {
        void run(ProcessContext processContext, List<String> words) throws InterruptedException;
    }

    /**
     * Starts the server and runs the program with each command line.
     *
     * @param arguments those of the main method
     * @param lines creates the command lines from the flag {@code --endpoints} for this server
     */
    static void run(
            String[] arguments, BindableService service, Function<String, List<List<String>>> lines, ProgramRun run)
            throws IOException, InterruptedException {
        MultiThreadIoEventLoopGroup loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .bossEventLoopGroup(loops)
                .workerEventLoopGroup(loops)
                .channelType(NioServerSocketChannel.class)
                .directExecutor()
                .addService(service)
                .build()
                .start();
        List<Object> unused = List.of(RawProcessArguments.arguments(arguments), RawProcessArguments.environment());
        for (List<String> words : lines.apply("--endpoints=127.0.0.1:" + server.getPort())) {
            run.run(processContext(Map.of()), words);
        }
        server.shutdownNow();
        Future<?> unusedEnd = loops.shutdownGracefully();
    }

    static ProcessContext processContext(Map<String, String> environment) {
        return new ProcessContext(
                new ByteArrayInputStream(new byte[0]),
                OutputStream.nullOutputStream(),
                OutputStream.nullOutputStream(),
                environment,
                Set.of());
    }
}
