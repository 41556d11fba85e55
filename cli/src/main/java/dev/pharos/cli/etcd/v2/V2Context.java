package dev.pharos.cli.etcd.v2;

import dev.pharos.cli.etcd.v2.client.V2CallException;
import dev.pharos.cli.etcd.v2.client.V2Client;
import dev.pharos.cli.etcd.v2.client.V2Client.V2ClientOptions;
import dev.pharos.cli.etcd.v2.client.V2Request;
import dev.pharos.cli.etcd.v2.client.V2Response;
import dev.pharos.cli.frame.CommonFlags;
import dev.pharos.cli.frame.ParsedArguments;
import dev.pharos.cli.frame.PasswordPrompt;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.cli.frame.SrvEndpointDiscovery;
import dev.pharos.cli.frame.output.OutputBuffer;
import dev.pharos.client.internal.CredentialsFile;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.process.RawProcessArguments;
import dev.pharos.runtime.text.ByteText;
import dev.pharos.wire.internal.tls.ClientTls;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The context of a running v2 command: its arguments, its output, and the client that the global flags and their
 * environment variables describe. For TLS and the user, the variables of v3 are the last resort. Not thread-safe.
 */
final class V2Context implements AutoCloseable {
    private static final String CA_FLAG = "--ca-file";

    private final RunningCommand command;
    private @Nullable V2Client client;
    private @Nullable Thread signalHook;

    V2Context(RunningCommand command) {
        this.command = command;
    }

    /** For prompts and child processes. Its client and its output format are those of v3. */
    RunningCommand command() {
        return command;
    }

    ParsedArguments arguments() {
        return command.arguments();
    }

    OutputBuffer out() {
        return command.out();
    }

    /**
     * The positional arguments.
     *
     * @throws ExitException with this text, unless there are exactly so many
     */
    List<String> positional(int count, String text) {
        if (command.positional().size() != count) {
            throw ExitException.error(text);
        }
        return command.positional();
    }

    /** Prints an error as the commands for keys do, and returns the exception that ends the command. */
    ExitException fail(V2ExitCode code, String text) {
        command.printDiagnostic("Error:  " + text);
        return ExitException.silent(code.number());
    }

    ExitException fail(V2ExitCode code, V2CallException failure) {
        String details = failure.withHintForCa(CA_FLAG).details();
        return fail(code, failure.text() + (details.isEmpty() ? "" : "\n" + details));
    }

    /** The exception that ends a command for members or users after a failed request. */
    static ExitException error(String prefix, V2CallException failure) {
        return ExitException.error(
                prefix + failure.text() + failure.withHintForCa(CA_FLAG).hintSuffix());
    }

    /** Lets SIGINT and SIGTERM end the program with success, for commands that have no other end. */
    void succeedOnSignal() {
        signalHook = new Thread(() -> Runtime.getRuntime().halt(0), "shutdown-signals");
        Runtime.getRuntime().addShutdownHook(signalHook);
    }

    /**
     * The client. Unless {@code --no-sync} is set, it uses the URLs that the members publish.
     *
     * @throws ExitException if the flags are invalid, or no endpoint can be reached
     */
    V2Client client() throws InterruptedException {
        if (client != null) {
            return client;
        }
        V2Client created = createClient();
        if (!arguments().isTrue("no-sync")) {
            debug("start to sync cluster using endpoints(" + String.join(",", created.endpoints()) + ")");
            try {
                created.synchronizeEndpoints();
            } catch (V2CallException failure) {
                // After other failures, the request of the command may succeed, or else reports them.
                if (failure.kind() == V2CallException.Kind.UNREACHABLE) {
                    throw fail(V2ExitCode.BAD_CONNECTION, failure);
                }
            }
            debug("got endpoints(" + String.join(",", created.endpoints()) + ") after sync");
        }
        debugEndpoints(created);
        return created;
    }

    /** Sends a request with {@link #client}. */
    V2Response send(V2Request request) throws InterruptedException {
        return client().send(request);
    }

    /** The client with the endpoints as they are given, instead of {@link #client}. */
    V2Client clientWithoutSync() {
        V2Client created = createClient();
        debugEndpoints(created);
        return created;
    }

    private void debugEndpoints(V2Client created) {
        debug("Cluster-Endpoints: " + String.join(", ", created.endpoints()));
    }

    private void debug(String line) {
        if (arguments().isTrue("debug")) {
            command.printDiagnostic(line);
        }
    }

    private V2Client createClient() {
        Duration timeout = arguments().duration("timeout");
        Duration total = arguments().duration("total-timeout");
        try {
            V2Client created =
                    new V2Client(new V2ClientOptions(endpoints(), tls(), credentials(), timeout, timeout, total));
            created.logRequests(this::debug);
            client = created;
            return created;
        } catch (IllegalArgumentException unusable) {
            throw ExitException.error(String.valueOf(unusable.getMessage()));
        }
    }

    /** The value of the first of these flags that is set, or else of the first of their variables. */
    private Optional<String> setting(String... flags) {
        for (String flag : flags) {
            if (arguments().isSet(flag) && !arguments().string(flag).isEmpty()) {
                return Optional.of(arguments().string(flag));
            }
        }
        return variable(flags);
    }

    /** The value of the first variable of these flags that is set. A credentials file replaces the variables. */
    private Optional<String> variable(String... flags) {
        String path = command.processContext().environment().getOrDefault(CredentialsFile.VARIABLE, "");
        if (!path.isEmpty()) {
            CredentialsFile file =
                    ExitException.checkingArguments(() -> CredentialsFile.read(RawProcessArguments.path(path)));
            return Stream.of(flags)
                    .flatMap(flag -> file.value(flag).stream())
                    .findFirst()
                    .map(ByteText::ofUnicode);
        }
        for (String flag : flags) {
            String value = command.processContext().environment().getOrDefault(CommonFlags.variable(flag), "");
            if (!value.isEmpty()) {
                return Optional.of(value);
            }
        }
        return Optional.empty();
    }

    private boolean isDiscoveryInsecure() {
        return arguments().isSet("insecure-discovery")
                ? arguments().isTrue("insecure-discovery")
                : setting("insecure-discovery").isPresent();
    }

    private List<String> endpoints() {
        Optional<String> domain = setting("discovery-srv");
        if (domain.isPresent()) {
            Map<String, String> flags = Map.of(
                    "discovery-srv", domain.get(),
                    "discovery-srv-name", "",
                    "insecure-discovery", Boolean.toString(isDiscoveryInsecure()));
            List<String> found = SrvEndpointDiscovery.ofThisProcess(command.err())
                    .endpoints(new ParsedArguments(flags, Map.of(), List.of(), -1));
            if (!found.isEmpty()) {
                return found;
            }
        }
        String given = setting("endpoints", "endpoint", "peers").orElse(V2Syntax.DEFAULT_ENDPOINTS);
        return List.of(given.split(",", -1));
    }

    private ClientTls tls() {
        Optional<String> serverName = isDiscoveryInsecure() ? Optional.empty() : setting("discovery-srv");
        // A certificate and its key come from the same place.
        boolean hasOwnIdentity = setting("cert-file", "key-file").isPresent();
        return new ClientTls(
                file(setting("ca-file").or(() -> variable("cacert"))),
                file(hasOwnIdentity ? setting("cert-file") : variable("cert")),
                file(hasOwnIdentity ? setting("key-file") : variable("key")),
                true,
                serverName);
    }

    private static Optional<Path> file(Optional<String> name) {
        return name.map(RawProcessArguments::path);
    }

    private String credentials() {
        Optional<String> ownUser = setting("username");
        String user = ownUser.or(() -> variable("user")).orElse("");
        if (user.isEmpty() || user.contains(":")) {
            return user;
        }
        // The password in the variables of v3 belongs to the user there.
        Optional<String> password = ownUser.isPresent()
                ? Optional.empty()
                : variable("password").or(() -> variable("password-file").map(PasswordPrompt::readFile));
        return user + ":" + password.orElseGet(() -> PasswordPrompt.ask(command, "Password: "));
    }

    @Override
    public void close() {
        if (client != null) {
            client.close();
        }
        if (signalHook != null) {
            try {
                Runtime.getRuntime().removeShutdownHook(signalHook);
            } catch (IllegalStateException shuttingDown) {
                // A signal has just arrived, and the hook ends the program.
            }
        }
    }

    /** The exit codes of failed v2 commands, which differ from those of v3. */
    enum V2ExitCode {
        /** Invalid arguments, and most failures of the commands for members and users. */
        ERROR(1),
        BAD_CONNECTION(2),
        UNKNOWN_COMMAND(3),
        SERVER_ERROR(4),
        UNHEALTHY(5);

        private final int number;

        V2ExitCode(int number) {
            this.number = number;
        }

        int number() {
            return number;
        }
    }
}
