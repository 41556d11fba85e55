package dev.pharos.server.config;

import dev.pharos.server.config.Flag.FlagGroup;
import dev.pharos.server.observation.log.LogEntry.LogField;
import dev.pharos.server.observation.log.LogLevel;
import dev.pharos.wire.internal.GoStrings;
import dev.pharos.wire.internal.platform.ProcFileSystem;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Reads a server's configuration from arguments, environment variables and a configuration file. Returns the options or
 * the reason to exit, and neither prints nor logs anything. It runs on the thread that starts the server, and the
 * result is immutable.
 *
 * <pre>
 *  arguments ---> CommandLineReader --+
 *  variables ---> EnvironmentReader --+--> OptionValues (text per flag) --> OptionValidator --> ServerOptionsFactory
 *  YAML file ---> ConfigFileReader ---+         FlagTable lists the flags                             |
 *                                                                                              ServerOptions
 * </pre>
 */
public final class ConfigReader {
    private static final Set<String> SUPPORTED_PLATFORMS = Set.of("amd64", "arm64", "ppc64le", "s390x");

    private final FlagTable table = new FlagTable();
    private final EarlyLog log = new EarlyLog();
    private final Map<String, String> environment;
    private final Supplier<Optional<String>> machineAddress;

    private ConfigReader(Map<String, String> environment, Supplier<Optional<String>> machineAddress) {
        this.environment = Map.copyOf(environment);
        this.machineAddress = machineAddress;
    }

    /** Reads the configuration for the platform that this JVM runs on. */
    public static ConfigResult read(List<String> arguments, Map<String, String> environment) {
        return read(arguments, environment, DefaultRouteAddress::find);
    }

    static ConfigResult read(
            List<String> arguments, Map<String, String> environment, Supplier<Optional<String>> machineAddress) {
        ConfigReader reader = new ConfigReader(environment, machineAddress);
        try {
            return reader.read(arguments, platform(System.getProperty("os.arch", "")));
        } catch (ConfigExitException e) {
            return e.result();
        }
    }

    /** Go's name for a processor architecture ({@code GOARCH}). */
    static String platform(String architecture) {
        return switch (architecture) {
            case "x86_64" -> "amd64";
            case "aarch64" -> "arm64";
            default -> architecture;
        };
    }

    ConfigResult read(List<String> arguments, String platform) {
        requireSupportedPlatform(platform);
        rejectProxyCommands(arguments);
        OptionValues onCommandLine = new OptionValues(table);
        CommandLineReader commandLine = new CommandLineReader(table, arguments, onCommandLine);
        try {
            if (!commandLine.read()) {
                return new ConfigResult.ShowHelp(HelpText.USAGE, HelpText.flags(table));
            }
        } catch (InvalidOptionException e) {
            return new ConfigResult.Failure(2, e.text() + "\n" + HelpText.USAGE + commandLine.hint(), List.of());
        }
        log.info("Running: ", new LogField("args", Passwords.hide(arguments)));
        try {
            if (!commandLine.remainingArguments().isEmpty()) {
                throw new InvalidOptionException(
                        GoStrings.quote(commandLine.remainingArguments().get(0)) + " is not a valid flag");
            }
            return onCommandLine.isTrue("version") ? new ConfigResult.ShowVersion() : readOptions(onCommandLine);
        } catch (InvalidOptionException e) {
            log.warn("failed to verify flags", new LogField("error", e.text()));
            return new ConfigResult.Failure(1, "", log.entries());
        }
    }

    private ConfigResult readOptions(OptionValues onCommandLine) {
        EnvironmentReader environmentReader = new EnvironmentReader(table, environment, log);
        String flag = onCommandLine.text("config-file");
        String file = flag.isEmpty() ? environmentReader.value("config-file") : flag;
        if (file.isEmpty()) {
            environmentReader.read(onCommandLine);
            return assemble(onCommandLine, OptionValidator.Source.COMMAND_LINE);
        }
        log.info(
                "loaded server configuration, other configuration command line flags and environment variables"
                        + " will be ignored if provided",
                new LogField("path", file));
        OptionValues inFile = new OptionValues(table);
        new ConfigFileReader(table, inFile, Path.of(file)).read();
        return assemble(inFile, OptionValidator.Source.FILE);
    }

    private ConfigResult assemble(OptionValues values, OptionValidator.Source source) {
        new DeprecatedFlagResolver(table, values, log).resolve();
        PortOffset.apply(values);
        new OptionValidator(values).check(source);
        AdvertisedAddresses addresses = new AdvertisedAddresses(values, machineAddress, log);
        ServerOptions options = new ServerOptionsFactory(values, addresses, log).options();
        return new ConfigResult.Options(options, log.entries());
    }

    private void requireSupportedPlatform(String platform) {
        if (SUPPORTED_PLATFORMS.contains(platform)) {
            return;
        }
        if (platform.equals(environment.get("ETCD_UNSUPPORTED_ARCH"))) {
            log.info(
                    "running on unsupported architecture since ETCD_UNSUPPORTED_ARCH is set",
                    new LogField("arch", platform));
            return;
        }
        log.add(
                LogLevel.ERROR,
                "refusing to run on unsupported architecture since ETCD_UNSUPPORTED_ARCH is not set",
                new LogField("arch", platform));
        throw new ConfigExitException(new ConfigResult.Failure(1, "", log.entries()));
    }

    private void rejectProxyCommands(List<String> arguments) {
        if (!arguments.isEmpty() && Set.of("gateway", "grpc-proxy").contains(arguments.get(0))) {
            log.add(LogLevel.FATAL, "not a server command; run `pharos " + arguments.get(0) + "` instead");
            throw new ConfigExitException(new ConfigResult.Failure(1, "", log.entries()));
        }
    }

    /**
     * Finds the IPv4 address of the network interface with the default route, at which other machines usually reach
     * this one.
     */
    private static final class DefaultRouteAddress {
        static Optional<String> find() {
            try {
                Optional<String> name = ProcFileSystem.defaultInterface();
                return name.isPresent() ? address(name.get()) : Optional.empty();
            } catch (IOException unavailable) {
                return Optional.empty();
            }
        }

        private static Optional<String> address(String interfaceName) throws IOException {
            NetworkInterface network = NetworkInterface.getByName(interfaceName);
            if (network == null) {
                return Optional.empty();
            }
            return network.inetAddresses()
                    .filter(Inet4Address.class::isInstance)
                    .map(InetAddress::getHostAddress)
                    .findFirst();
        }
    }

    /** Aborts the parsing of options with a failure that is already described. */
    static final class ConfigExitException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private final transient ConfigResult result;

        ConfigExitException(ConfigResult result) {
            super("the process exits without starting a server", null, false, false);
            this.result = result;
        }

        ConfigResult result() {
            return result;
        }
    }

    /** The text that {@code --help} prints. */
    private static final class HelpText {
        /** The usage text, which also follows every error message about a flag. */
        static final String USAGE = """
                Usage:

                  pharos [server] [flags]
                    Start a member.

                  pharos --version
                    Show the version.

                  pharos help server
                    Show all server flags. "pharos help" lists the other commands.

                  pharos --config-file FILE
                    Start a member with the options in FILE. Other flags and their environment variables are ignored.

                """;

        private static final String HEADER = """

                You can also set each flag in the environment: for --data-dir, set PHAROS_DATA_DIR or ETCD_DATA_DIR.
                Write durations as 300ms, 5s or 1h30m, and booleans as --flag or --flag=false.
                """;

        static String flags(FlagTable table) {
            StringBuilder out = new StringBuilder(HEADER);
            for (FlagGroup group : table.groups()) {
                out.append('\n').append(group.title()).append(":\n");
                for (Flag flag : group.flags()) {
                    String note = flag.noEffectReason().isEmpty()
                            ? ""
                            : " No effect in Pharos: " + flag.noEffectReason() + ".";
                    out.append("  --%s '%s'\n    %s%s\n"
                            .formatted(flag.name(), flag.defaultValue(), flag.description(), note));
                }
            }
            return out.toString();
        }
    }

    /**
     * Maps deprecated flags to their replacements, and logs a warning for each flag that is deprecated or has no
     * effect.
     */
    private record DeprecatedFlagResolver(FlagTable table, OptionValues values, EarlyLog log) {
        private static final String GATES = "feature-gates";

        void resolve() {
            for (String name : List.copyOf(values.explicitValues().keySet())) {
                DeprecatedFlag deprecated = table.deprecated().get(name);
                if (deprecated != null) {
                    replace(deprecated);
                } else {
                    warnIfWithoutEffect(name);
                }
            }
            resolveDebug();
            resolveProxy();
        }

        private void replace(DeprecatedFlag deprecated) {
            String value = values.text(deprecated.name());
            if (!deprecated.noEffectReason().isEmpty()) {
                warnWithoutEffect(deprecated.name(), deprecated.noEffectReason());
            } else if (!deprecated.gate().isEmpty()) {
                warnDeprecated(deprecated.name(), "--" + GATES + "=" + deprecated.gate() + "=" + value);
                // Later values win, so an explicit --feature-gates overrides the deprecated flag.
                String explicitGates = values.text(GATES);
                values.setUnchecked(
                        GATES, deprecated.gate() + "=" + value + (explicitGates.isEmpty() ? "" : "," + explicitGates));
            } else {
                warnDeprecated(deprecated.name(), "--" + deprecated.successor());
                replaceFlag(deprecated, deprecated.successor(), value);
            }
        }

        private void replaceFlag(DeprecatedFlag deprecated, String replacement, String value) {
            if (values.isSet(replacement)) {
                log.warn(
                        "flag --" + deprecated.name() + " is overridden by --" + replacement,
                        new LogField("value", values.text(replacement)));
                return;
            }
            values.setUnchecked(replacement, value);
            warnIfWithoutEffect(replacement);
        }

        private void warnIfWithoutEffect(String name) {
            Flag flag = table.current().get(name);
            if (flag != null && !flag.noEffectReason().isEmpty()) {
                warnWithoutEffect(name, flag.noEffectReason());
            }
        }

        private void resolveDebug() {
            if (values.isSet(FlagTable.DEBUG)) {
                warnDeprecated(FlagTable.DEBUG, "--log-level=debug");
                if (values.isTrue(FlagTable.DEBUG) && !values.isSet("log-level")) {
                    values.setUnchecked("log-level", "debug");
                }
            }
        }

        private void resolveProxy() {
            String proxy = values.text(FlagTable.PROXY);
            if (!proxy.isEmpty() && !proxy.equals("off")) {
                throw new InvalidOptionException(
                        "Pharos has no v2 proxy; --proxy must be off, not " + GoStrings.quote(proxy));
            }
            if (values.isSet(FlagTable.PROXY)) {
                warnWithoutEffect(FlagTable.PROXY, "Pharos has no v2 proxy");
            }
        }

        private void warnDeprecated(String name, String instead) {
            log.warn("flag --" + name + " is deprecated; use " + instead + " instead");
        }

        private void warnWithoutEffect(String name, String reason) {
            log.warn("flag --" + name + " has no effect in Pharos: " + reason);
        }
    }
}
