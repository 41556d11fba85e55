package dev.pharos.agent;

import dev.pharos.agent.dns.DnsRecords;
import dev.pharos.agent.etcd.TcpGateway;
import dev.pharos.client.ConnectionFlags;
import dev.pharos.client.model.Endpoint;
import dev.pharos.runtime.process.DynamicOptions;
import dev.pharos.wire.internal.GoDuration;
import dev.pharos.wire.internal.SrvRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.Name;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** What a command line starts: the whole agent, or a replacement for one of etcd's two proxies. */
interface AgentCommand {
    /**
     * Starts to serve, until the result is closed. If that fails, nothing is left running.
     *
     * @throws IOException if a directory or an address can't be used; the message says what to do
     * @throws IllegalArgumentException if an option is invalid
     */
    AgentLifecycle start() throws IOException;

    /**
     * Parses a command line. {@link CommandLine#getCommand} of the result is an {@code AgentCommand}.
     *
     * @throws CommandLine.ParameterException if it is invalid
     */
    static CommandLine parse(List<String> arguments) {
        AgentCommand command = switch (arguments.isEmpty() ? "" : arguments.get(0)) {
            case "grpc-proxy" -> new GrpcProxy();
            case "gateway" -> new Gateway();
            default -> new AgentOptions();
        };
        CommandLine commandLine = new CommandLine(command)
                .setOverwrittenOptionsAllowed(true)
                .setUsageHelpAutoWidth(true)
                .registerConverter(Duration.class, AgentCommand::parseDuration)
                .registerConverter(Name.class, AgentCommand::parseDomain);
        commandLine
                .getCommandSpec()
                .usageMessage()
                .sortOptions(false)
                .showDefaultValues(true)
                .abbreviateSynopsis(true);
        commandLine
                .getCommandSpec()
                .addOption(OptionSpec.builder("-h", "--help")
                        .usageHelp(true)
                        .description("show this help")
                        .build())
                .addOption(OptionSpec.builder("--version")
                        .versionHelp(true)
                        .description("show the version")
                        .build());

        List<String> flags = arguments;
        if (!(command instanceof AgentOptions)) {
            boolean isStart = arguments.size() > 1 && arguments.get(1).equals("start");
            // Like etcd, it shows its usage if the word "start" is missing.
            flags = isStart ? arguments.subList(2, arguments.size()) : arguments.subList(1, arguments.size());
            if (!isStart && !flags.equals(List.of("-h")) && !flags.equals(List.of("--help")) && !flags.isEmpty()) {
                throw new IllegalArgumentException(
                        "missing subcommand; write \"" + arguments.get(0) + " start\" before the flags");
            }
            flags = isStart ? flags : List.of("--help");
        }
        commandLine.parseArgs(flags.toArray(String[]::new));
        return commandLine;
    }

    private static Name parseDomain(String text) {
        return DnsRecords.parseName(text)
                .filter(name -> !name.equals(Name.root))
                .orElseThrow(() -> new TypeConversionException("\"" + text + "\" is not a valid domain name"));
    }

    private static Duration parseDuration(String text) {
        try {
            Duration duration = GoDuration.parse(text);
            if (!duration.isNegative() && duration.toSeconds() <= Integer.MAX_VALUE) {
                return duration;
            }
        } catch (IllegalArgumentException malformed) {
            // The message below also fits this case.
        }
        throw new TypeConversionException("\"" + text + "\" is not a duration such as 0s, 30s or 24h");
    }

    /** Only the etcd endpoint. Like etcd's proxy, it answers member lists with its own address. */
    @Command(
            name = "pharos agent grpc-proxy start",
            description = "Serves the etcd API in front of a cluster; see docs/use/agent-etcd.md.")
    final class GrpcProxy implements AgentCommand {
        @Mixin
        final ClusterFlags cluster = new ClusterFlags();

        @Mixin
        final EndpointFlags endpoint = new EndpointFlags();

        @Option(names = "--data-dir", paramLabel = "DIR", description = "directory for the --auto-tls certificate")
        Path dataDir = Path.of("default.proxy");

        @Override
        public AgentLifecycle start() throws IOException {
            String address = Objects.requireNonNullElse(endpoint.address, EndpointFlags.DEFAULT_ADDRESS);
            endpoint.advertisedUrl = EndpointFlags.given(endpoint.advertisedUrl).orElse(address);
            AgentLifecycle parts = new AgentLifecycle();
            parts.start(() -> {
                parts.openEndpoint(endpoint, address, cluster.connectForProxy(cluster.urls()), dataDir);
                AgentLifecycle.LOG.log(System.Logger.Level.INFO, "started gRPC proxy at {0}", address);
            });
            return parts;
        }
    }

    /** A forwarder of TCP connections. */
    @Command(
            name = "pharos agent gateway start",
            description = "Forwards TCP connections to the members; see docs/use/agent-etcd.md.")
    final class Gateway implements AgentCommand {
        @Mixin
        final DynamicOptions cluster = ClusterFlags.optionsFor(ConnectionFlags.LOCATION);

        @Option(names = "--listen-addr", paramLabel = "HOST:PORT", description = "address for client connections")
        String address = EndpointFlags.DEFAULT_ADDRESS;

        @Option(
                names = "--retry-delay",
                paramLabel = "TIME",
                defaultValue = "1m",
                description = "how long to avoid a member after a failed connection attempt")
        Duration retryDelay = Duration.ZERO;

        @Option(names = "--trusted-ca-file", hidden = true)
        @Nullable
        String authorities;

        @Override
        public AgentLifecycle start() throws IOException {
            if (EndpointFlags.given(authorities).isPresent()) {
                AgentLifecycle.LOG.log(
                        System.Logger.Level.WARNING,
                        "--trusted-ca-file has no effect: the gateway forwards TLS unchanged, so the clients verify"
                                + " the members' certificates");
            }
            List<SrvRecord> targets = ClusterFlags.members(cluster).stream()
                    .map(member -> {
                        Endpoint endpoint = Endpoint.parse(member.url());
                        if (endpoint.path().isPresent()) {
                            throw new IllegalArgumentException("cannot forward to " + endpoint
                                    + ": the gateway only supports HOST:PORT endpoints");
                        }
                        return new SrvRecord(member.priority(), member.weight(), endpoint.port(), endpoint.host());
                    })
                    .toList();
            AgentLifecycle parts = new AgentLifecycle();
            parts.start(() -> parts.listen(
                    "TCP", "--listen-addr", address, socket -> new TcpGateway(socket, targets, retryDelay)));
            return parts;
        }
    }
}
