package dev.pharos.etcdctl.discover.command;

import com.google.gson.JsonElement;
import dev.pharos.client.Client;
import dev.pharos.discovery.admin.DiscoveryAdmin;
import dev.pharos.discovery.model.DiscoveryKeys;
import dev.pharos.etcdctl.arguments.Flag;
import dev.pharos.etcdctl.discover.registry.FollowerSummary;
import dev.pharos.etcdctl.discover.registry.InstanceRecord;
import dev.pharos.etcdctl.discover.registry.RegistryReader;
import dev.pharos.etcdctl.discover.registry.ServiceRecord;
import dev.pharos.etcdctl.runtime.ExitCode;
import dev.pharos.etcdctl.runtime.ExitException;
import dev.pharos.etcdctl.runtime.RunningCommand;
import dev.pharos.etcdctl.text.ByteText;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** What the commands share: the client, the registry and the output. To be closed by the command. */
public final class DiscoverContext implements AutoCloseable {
    /** The flags of all commands, besides those for the connection. */
    public static final List<Flag> FLAGS = List.of(
            Flag.string("folder", DiscoveryKeys.defaults().folder(), "key prefix of the registry"),
            Flag.string("output", "table", "output format: table, json").withShorthand('o'));

    private static final String PROMPT = "Password: ";
    private static final int MAX_LISTED_IDS = 10;

    private final RunningCommand command;
    private final DiscoveryKeys keys;
    private final boolean isJson;
    private final Client client;

    private DiscoverContext(RunningCommand command, DiscoveryKeys keys, boolean isJson, Client client) {
        this.command = command;
        this.keys = keys;
        this.isJson = isJson;
        this.client = client;
    }

    /**
     * Checks the flags, connects and authenticates.
     *
     * @throws ExitException if a flag is invalid, or authentication fails
     */
    public static DiscoverContext open(RunningCommand command) throws InterruptedException {
        boolean isJson = isJsonOutput(command);
        DiscoveryKeys keys = keysFrom(command);
        List<String> endpoints = command.endpoints();
        return new DiscoverContext(command, keys, isJson, command.client(command.arguments(), endpoints, PROMPT));
    }

    /** Like {@link #open}, but authenticates on first use, so that no server has to be available yet. */
    public static DiscoverContext openWithoutLogin(RunningCommand command) {
        boolean isJson = isJsonOutput(command);
        DiscoveryKeys keys = keysFrom(command);
        List<String> endpoints = command.endpoints();
        return new DiscoverContext(
                command, keys, isJson, command.clientWithoutLogin(command.arguments(), endpoints, PROMPT));
    }

    private static boolean isJsonOutput(RunningCommand command) {
        String format = command.arguments().string("output");
        if (!format.equals("table") && !format.equals("json")) {
            throw new ExitException(
                    ExitCode.BAD_FEATURE, "unsupported output format " + format + "; use table or json");
        }
        return format.equals("json");
    }

    private static DiscoveryKeys keysFrom(RunningCommand command) {
        return new DiscoveryKeys(ByteText.toUnicode(command.arguments().string("folder")));
    }

    /**
     * The positional arguments as ordinary text.
     *
     * @throws ExitException if there are too few or too many
     */
    public static List<String> positional(RunningCommand command, int min, int max) {
        List<String> positional = command.positional();
        if (positional.size() < min || positional.size() > max) {
            throw ExitException.badArguments((positional.size() < min ? "missing argument" : "too many arguments")
                    + "; run the command with --help for usage");
        }
        return positional.stream().map(ByteText::toUnicode).toList();
    }

    /** The value of a flag as ordinary text; empty if it isn't set. */
    public static Optional<String> optionalString(RunningCommand command, String flag) {
        return Optional.of(ByteText.toUnicode(command.arguments().string(flag))).filter(text -> !text.isEmpty());
    }

    public Client client() {
        return client;
    }

    public DiscoveryKeys keys() {
        return keys;
    }

    public RegistryReader registry() {
        return new RegistryReader(client, timeout(), keys);
    }

    public DiscoveryAdmin admin() {
        return new DiscoveryAdmin(
                client.kv().withTimeout(timeout()), client.leases().withTimeout(timeout()), keys);
    }

    private Duration timeout() {
        return command.timeout();
    }

    /**
     * Reads a service.
     *
     * @throws ExitException if the registry has neither instances nor settings of it
     */
    public ServiceRecord service(String name) {
        return registry().service(name).orElseThrow(() -> notFound(name, "the registry has no service " + name));
    }

    /**
     * Reads an instance.
     *
     * @throws ExitException if the registry has neither the instance nor an override for it
     */
    public InstanceRecord instance(String service, String id) {
        Map<String, InstanceRecord> records = service(service).recordsById();
        return Optional.ofNullable(records.get(id))
                .orElseThrow(() -> notFound(
                        service,
                        "the registry has no instance " + service + "/" + id + "; it has "
                                + (records.isEmpty() ? "only settings" : joinIds(records.keySet()))));
    }

    private static String joinIds(Set<String> ids) {
        return ids.stream().limit(MAX_LISTED_IDS).collect(Collectors.joining(", "))
                + (ids.size() > MAX_LISTED_IDS ? ", ..." : "");
    }

    /** Also mentions programs that still call instances which the registry has lost. */
    private ExitException notFound(String service, String text) {
        FollowerSummary summary = registry().followers(service);
        return new ExitException(
                ExitCode.ERROR, ByteText.ofUnicode(text + (summary.holdingCount() == 0 ? "" : "; " + summary.text())));
    }

    /** Prints a result in the requested format. */
    public void print(Supplier<String> text, Supplier<JsonElement> json) {
        String output = isJson ? json.get() + "\n" : text.get();
        command.out().print(ByteText.ofUnicode(output)).flush();
    }

    /** Prints a warning to standard error. */
    public void warn(String text) {
        command.printDiagnostic(ByteText.ofUnicode(text));
    }

    @Override
    public void close() {
        client.close();
    }
}
