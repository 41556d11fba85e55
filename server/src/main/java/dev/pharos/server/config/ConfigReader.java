package dev.pharos.server.config;

import dev.pharos.server.observation.log.LogField;
import dev.pharos.server.observation.log.LogLevel;
import dev.pharos.wire.internal.GoStrings;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Reads a server's configuration from arguments, environment variables and a configuration file. Returns the options or
 * the reason to exit, and neither prints nor logs anything.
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
        rejectOtherPrograms(arguments);
        OptionValues onCommandLine = new OptionValues(table);
        CommandLineReader commandLine = new CommandLineReader(table, arguments, onCommandLine);
        try {
            if (commandLine.read() == CommandLineReader.ReadResult.HELP) {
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
        new ConfigFileReader(table, inFile).read(Path.of(file));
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

    private void rejectOtherPrograms(List<String> arguments) {
        if (!arguments.isEmpty() && Set.of("gateway", "grpc-proxy").contains(arguments.get(0))) {
            log.add(LogLevel.FATAL, arguments.get(0) + " is a command of bin/pharos agent");
            throw new ConfigExitException(new ConfigResult.Failure(1, "", log.entries()));
        }
    }
}
