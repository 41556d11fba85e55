package dev.pharos.cli.frame;

import com.google.common.collect.Maps;
import dev.pharos.cli.frame.ArgumentParser.UsageException;
import dev.pharos.cli.frame.ProcessContext.Stream;
import dev.pharos.cli.frame.output.OutputBuffer;
import dev.pharos.cli.frame.output.ResponseFormat;
import dev.pharos.cli.frame.output.ResponseFormat.ByteDisplay;
import dev.pharos.client.Client;
import dev.pharos.client.ConnectionFlags;
import dev.pharos.client.InternalClients;
import dev.pharos.client.RpcClient;
import dev.pharos.client.internal.CredentialsFile;
import dev.pharos.client.internal.Futures;
import dev.pharos.client.internal.channel.RpcRequest;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.runtime.process.ExitCode;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.process.ShutdownSignals;
import dev.pharos.runtime.text.ByteText;
import dev.pharos.runtime.text.ProgressLine;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.proto.etcdserverpb.StatusRequest;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * The context of a running command: its arguments, the output, the client and the output format.
 *
 * <p>The variables {@code ETCDCTL_*} are read, and the format and the client are created, on first use and in this
 * order. So a command can check its arguments before it connects or asks for a password, and errors appear in the same
 * order as in etcd's tool. Output is buffered; {@link #printDiagnostic} keeps the order of the two streams.
 *
 * <p>Not thread-safe: it belongs to the thread of the command. The thread that hints at an unreachable server has a
 * buffer of its own. Once a command has called {@link #signals}, SIGINT and SIGTERM end the program only after the
 * command has returned, so that it can release a lock or deregister a service.
 */
public final class RunningCommand implements AutoCloseable {
    /** Longer than the default timeout, because commands with a timeout print their own hint. */
    private static final long HINT_DELAY_SECONDS = 6;

    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(1);

    private final ProcessContext processContext;
    private final OutputBuffer out;
    private final OutputBuffer err;

    private ParsedArguments arguments;
    private boolean isEnvironmentRead;
    private @Nullable Client client;
    private @Nullable List<String> endpoints;
    private @Nullable ResponseFormat format;
    private @Nullable ShutdownSignals signals;

    public RunningCommand(
            ParsedArguments arguments, ProcessContext processContext, OutputBuffer out, OutputBuffer err) {
        this.arguments = arguments;
        this.processContext = processContext;
        this.out = out;
        this.err = err;
    }

    public ParsedArguments arguments() {
        return arguments;
    }

    public List<String> positional() {
        return arguments.positional();
    }

    /**
     * The positional arguments.
     *
     * @throws ExitException with this message, unless there are exactly so many
     */
    public List<String> positional(int count, String message) {
        if (positional().size() != count) {
            throw ExitException.badArguments(message);
        }
        return positional();
    }

    /** The only positional argument; see {@link #positional(int, String)}. */
    public String onlyArgument(String message) {
        return positional(1, message).get(0);
    }

    public ProcessContext processContext() {
        return processContext;
    }

    public OutputBuffer out() {
        return out;
    }

    public OutputBuffer err() {
        return err;
    }

    /** A progress line on standard error, which stays empty unless that is a terminal. */
    public ProgressLine progress() {
        return processContext.terminals().contains(Stream.ERR)
                ? ProgressLine.on(text -> err.print(text).flush(), System::nanoTime)
                : ProgressLine.disabled();
    }

    /** Prints a line to standard error while the command continues. */
    public void printDiagnostic(String text) {
        out.flush();
        err.line(text).flush();
    }

    /** The arguments with the values of environment variables. */
    private ParsedArguments withEnvironment() {
        if (!isEnvironmentRead) {
            isEnvironmentRead = true;
            arguments = EnvironmentFlags.apply(arguments, processContext.environment(), err)
                    .withFallbacks(defaultTimeouts());
            if (arguments.isTrue("debug")) {
                CommonFlags.FLAGS.forEach(flag -> err.line(setting(flag)));
            }
        }
        return arguments;
    }

    /** The values of the flags for timeouts that suit this machine, if they are not set. */
    public Map<String, String> defaultTimeouts() {
        int slowdown = processContext.slowdown();
        return Map.of("dial-timeout", 2 * slowdown + "s", "command-timeout", 5 * slowdown + "s");
    }

    private String setting(Flag flag) {
        boolean isSecret = flag.name().equals("password") || flag.name().equals("auth-jwt-token");
        String value = isSecret && !arguments.string(flag.name()).isEmpty() ? "***" : arguments.string(flag.name());
        return CommonFlags.variable(flag.name()) + "="
                + (flag.name().equals("user") ? value.replaceFirst(":.*", ":***") : value);
    }

    /**
     * The output format.
     *
     * @throws ExitException if {@code --write-out} names an unknown format
     */
    public ResponseFormat format() {
        if (format == null) {
            format = ResponseFormat.named(withEnvironment().string("write-out"), out, display())
                    .orElseThrow(() -> new ExitException(ExitCode.BAD_FEATURE, "unsupported output format"));
        }
        return format;
    }

    /** The simple format without keys. */
    public ResponseFormat valuesOnlyFormat() {
        return ResponseFormat.valuesOnly(out, display());
    }

    private ByteDisplay display() {
        return withEnvironment().isTrue("hex") ? ByteDisplay.HEX : ByteDisplay.PLAIN;
    }

    /**
     * The client of the command.
     *
     * @throws ExitException if the flags are invalid, or authentication fails
     */
    public Client client() throws InterruptedException {
        if (client == null) {
            format();
            Client made = clientFromFlags(withEnvironment(), "Password: ").client(endpoints());
            client = made;
            hintIfUnreachable(made);
            authenticate(made);
        }
        return client;
    }

    /** The calls of {@link #client()}. */
    public RpcClient rpc() throws InterruptedException {
        return client().rpc();
    }

    /** Prints a hint if no server responds for a while. Commands without a timeout would stay silent otherwise. */
    private void hintIfUnreachable(Client waiting) {
        Thread thread = new Thread(
                () -> {
                    try {
                        TimeUnit.SECONDS.sleep(HINT_DELAY_SECONDS * processContext.slowdown());
                        // A buffer of its own, because the command may write at the same time.
                        probe(waiting)
                                .ifPresent(failure -> printHint(failure, "", new OutputBuffer(processContext.err())));
                    } catch (InterruptedException impossible) {
                        // Nothing interrupts this thread.
                    }
                },
                "connection-hint");
        thread.setDaemon(true);
        thread.start();
    }

    private static Optional<CallFailedException> probe(Client silent) throws InterruptedException {
        try {
            Futures.getResponse(silent.rpc().maintenance().status(StatusRequest.getDefaultInstance(), PROBE_TIMEOUT));
            return Optional.empty();
        } catch (CallFailedException failure) {
            return Optional.of(failure);
        }
    }

    /**
     * Prints a hint about a failed call, if there is one.
     *
     * @param command the path of the command, such as {@code lease grant}
     */
    public void printHint(CallFailedException failure, String command) throws InterruptedException {
        out.flush();
        Client used = client;
        boolean isUnclear = failure.isTimeout() && failure.endpointFailures().isEmpty();
        printHint(isUnclear && used != null ? probe(used).orElse(failure) : failure, command, err);
    }

    private void printHint(CallFailedException failure, String command, OutputBuffer to) {
        String hint = ErrorHint.of(failure, command, arguments);
        if (!hint.isEmpty()) {
            to.line(hint).flush();
        }
    }

    /**
     * Creates another client and authenticates it. The caller closes it.
     *
     * @param described the common flags for this client
     * @param prompt the prompt for its password
     * @throws ExitException if the flags are invalid, or authentication fails
     */
    public Client client(ParsedArguments described, List<String> endpoints, String prompt) throws InterruptedException {
        Client made = clientFromFlags(described, prompt).client(endpoints);
        try {
            authenticate(made);
        } catch (ExitException rejected) {
            made.close();
            throw rejected;
        }
        return made;
    }

    private ClientFromFlags clientFromFlags(ParsedArguments described, String prompt) {
        return new ClientFromFlags(described, () -> PasswordPrompt.ask(this, prompt));
    }

    private static void authenticate(Client made) throws InterruptedException {
        try {
            made.authenticate().get();
        } catch (ExecutionException failed) {
            throw toExitException(ExitCode.BAD_CONNECTION, failed);
        }
    }

    /**
     * The endpoints from DNS SRV records if {@code --discovery-srv} is set, otherwise those of {@code --endpoints}.
     *
     * @throws ExitException if the domain has no such records
     */
    public List<String> endpoints() {
        if (endpoints == null) {
            ParsedArguments complete = withEnvironment();
            List<String> found = SrvEndpointDiscovery.isEnabled(complete)
                    ? SrvEndpointDiscovery.ofThisProcess(err).endpoints(complete)
                    : List.of();
            endpoints = found.isEmpty()
                    ? complete.strings("endpoints").stream().map(String::strip).toList()
                    : found;
        }
        return endpoints;
    }

    /** The timeout for short commands, {@code --command-timeout}. */
    public Duration timeout() {
        return withEnvironment().duration("command-timeout");
    }

    /** The timeout for commands that may take any time: none. */
    public Duration unlimited() {
        return RpcRequest.UNLIMITED;
    }

    /**
     * Waits for a response. After SIGINT or SIGTERM, waits no longer than {@link #timeout}.
     *
     * @throws ExitException if the call fails, or there is no response in time
     */
    public <A> A await(CompletableFuture<A> response) throws InterruptedException {
        try {
            if (signals == null || signals.isReceived()) {
                return response.get();
            }
            signals.awaitResponseOrSignal(response);
            return response.get(timeout().toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException failed) {
            throw toExitException(ExitCode.ERROR, failed);
        } catch (TimeoutException silence) {
            throw ExitException.error(EtcdError.CONTEXT_CANCELED.message());
        }
    }

    private static ExitException toExitException(ExitCode code, ExecutionException failed) {
        return failed.getCause() instanceof CallFailedException failure
                ? ErrorText.toExit(code, failure)
                : new ExitException(code, String.valueOf(failed.getCause()));
    }

    /** Starts to handle SIGINT and SIGTERM. From then on, they don't end the program by themselves. */
    public ShutdownSignals signals() {
        if (signals == null) {
            signals = ShutdownSignals.listen();
        }
        return signals;
    }

    /** Flushes the output. If a signal asked the program to end, ends it with this exit code. */
    void finish(int status) {
        out.flush();
        err.flush();
        if (signals != null) {
            signals.end(status);
        }
    }

    /** Ends the program at once, from another thread than that of the command. */
    public void abort(ExitException exit) {
        out.flush();
        if (!exit.text().isEmpty()) {
            err.line("Error: " + exit.text());
        }
        err.flush();
        Runtime.getRuntime().halt(exit.status());
    }

    @Override
    public void close() {
        if (client != null) {
            client.close();
        }
        out.flush();
        err.flush();
    }

    /** Reads common flags from the environment variables {@code ETCDCTL_*}. */
    private static final class EnvironmentFlags {
        private static final String CALLER = "flags/flag.go";
        private static final String CONFLICT = "conflicting environment variable is shadowed by corresponding"
                + " command-line flag (either unset environment variable or disable flag))";

        /**
         * Adds the values of environment variables to the arguments, and prints warnings about unknown variables.
         *
         * @throws ExitException if both a flag and its variable are set
         */
        static ParsedArguments apply(ParsedArguments arguments, Map<String, String> variables, OutputBuffer err) {
            Map<String, String> environment =
                    ExitException.checkingArguments(() -> withCredentialsFile(arguments, variables));
            Map<String, String> values = new HashMap<>();
            Set<String> known = new HashSet<>(Set.of(CommonFlags.API_VARIABLE));
            for (Flag flag : CommonFlags.FLAGS) {
                String variable = CommonFlags.variable(flag.name());
                String value = environment.getOrDefault(variable, "");
                known.add(variable);
                if (value.isEmpty()) {
                    continue;
                }
                if (arguments.isSet(flag.name())) {
                    err.line(LogLine.of("fatal", CALLER, CONFLICT)
                            .with("environment-variable", variable)
                            .toString());
                    err.line("Hint: put " + variable + "=VALUE in front of the command instead of --" + flag.name());
                    throw ExitException.silent(ExitCode.ERROR.number());
                }
                if (ConnectionFlags.contradicts(flag.name(), arguments.values())) {
                    continue;
                }
                try {
                    flag.check(value);
                    values.put(flag.name(), value);
                } catch (UsageException wrong) {
                    // etcdctl silently ignores invalid values. This program ignores them, too, but prints a warning.
                    err.line(LogLine.of("warn", CALLER, wrong.text())
                            .with("environment-variable", variable + "=" + value)
                            .toString());
                }
            }
            for (Map.Entry<String, String> variable : new TreeMap<>(environment).entrySet()) {
                if (CommonFlags.isVariable(variable.getKey()) && !known.contains(variable.getKey())) {
                    err.line(LogLine.of("warn", CALLER, "unrecognized environment variable")
                            .with("environment-variable", variable.getKey() + "=" + variable.getValue())
                            .toString());
                }
            }
            return arguments.withFallbacks(values);
        }

        /** Arguments and variables are bytes here, whereas the client expects paths in Unicode. */
        private static Map<String, String> withCredentialsFile(
                ParsedArguments arguments, Map<String, String> variables) {
            if (!arguments.isSet("credentials")
                    && variables.getOrDefault(CredentialsFile.VARIABLE, "").isEmpty()) {
                return variables;
            }
            Map<String, String> replaced = InternalClients.withCredentialsFile(
                    Maps.transformValues(arguments.values(), ByteText::toUnicode),
                    Maps.transformValues(variables, ByteText::toUnicode));
            return Maps.transformValues(replaced, ByteText::ofUnicode);
        }
    }
}
