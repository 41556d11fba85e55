package dev.pharos.cli.pharos.services;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import dev.pharos.cli.frame.CommonFlags;
import dev.pharos.cli.frame.Flag;
import dev.pharos.cli.frame.PasswordPrompt;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.cli.pharos.services.RegistryReader.ConsumerSummary;
import dev.pharos.cli.pharos.services.RegistryReader.ServiceRecord;
import dev.pharos.client.Client;
import dev.pharos.client.ConnectionFlags;
import dev.pharos.client.Credentials;
import dev.pharos.client.TlsOptions;
import dev.pharos.client.internal.CredentialsFile;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.Endpoint;
import dev.pharos.client.model.KeyValue;
import dev.pharos.discovery.admin.DiscoveryAdmin;
import dev.pharos.formats.registry.DiscoveryKeys;
import dev.pharos.formats.registry.InternalRegistryKeys;
import dev.pharos.formats.registry.SiteKeys;
import dev.pharos.formats.registry.SiteLink;
import dev.pharos.recovery.backup.LiveCluster;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.text.ByteText;
import dev.pharos.runtime.text.TerminalText;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What the commands share: the client, the registry and the output. To be closed by the command. */
public final class ServicesContext implements AutoCloseable {
    /** The flags of commands that need no registry. */
    public static final List<Flag> CONNECTION_FLAGS = Stream.concat(
                    Stream.of(CommonFlags.OUTPUT),
                    ConnectionFlags.ALL.stream()
                            .map(flag -> flag.label().isEmpty()
                                    ? Flag.bool(flag.name(), flag.description())
                                    : Flag.string(flag.name(), "", flag.description())))
            .toList();

    /** The flags of all other commands. */
    public static final List<Flag> FLAGS = Stream.concat(
                    Stream.of(Flag.string(
                            "registry-prefix", DiscoveryKeys.defaults().root(), "key prefix of the registry")),
                    CONNECTION_FLAGS.stream())
            .toList();

    static final Flag SITE = Flag.string("site", "", "read the services imported from this site");

    private static final int MAX_LISTED_IDS = 10;

    private final RunningCommand command;
    private final DiscoveryKeys keys;
    private final boolean isJson;
    private final Client client;

    private final Duration timeout;
    private final ConnectionFlags flags;

    private ServicesContext(RunningCommand command, DiscoveryKeys keys, boolean followsMembers) {
        this.command = command;
        this.isJson = CommonFlags.isJsonOutput(command.arguments());
        this.keys = keys;
        this.flags = ExitException.checkingArguments(
                () -> connectionFlags(command, command.processContext().environment()));
        this.timeout = ExitException.checkingArguments(
                () -> flags.duration("command-timeout").orElseThrow());
        this.client = ExitException.checkingArguments(
                () -> flags.builder().followMembers(followsMembers).build());
    }

    /**
     * Checks the flags. It connects and logs in on first use, so no server has to be available yet.
     *
     * @throws ExitException if a flag is invalid
     */
    public static ServicesContext open(RunningCommand command) {
        return new ServicesContext(command, keysOf(command), false);
    }

    /** Like {@link #open}, for a command that runs until it is stopped, and therefore follows the members. */
    public static ServicesContext openFollowing(RunningCommand command, DiscoveryKeys keys) {
        return new ServicesContext(command, keys, true);
    }

    /** Like {@link #open}, for a command with only the {@link #CONNECTION_FLAGS}. */
    public static ServicesContext connect(RunningCommand command) {
        return new ServicesContext(command, DiscoveryKeys.defaults(), false);
    }

    static DiscoveryKeys keysOf(RunningCommand command) {
        return ExitException.checkingArguments(
                () -> new DiscoveryKeys(ByteText.toUnicode(command.arguments().string("registry-prefix"))));
    }

    /** Opens the copy of the site that {@link #SITE} names, and says how current it is. */
    static ServicesContext openSite(RunningCommand command) {
        Optional<SiteKeys> site = optionalString(command, SITE.name())
                .map(name -> ExitException.checkingArguments(() -> new SiteKeys(name)));
        if (site.isEmpty()) {
            return open(command);
        }
        ServicesContext context = new ServicesContext(command, site.get().copyOf(keysOf(command)), false);
        try {
            SiteLink link = InternalRegistryKeys.readLink(
                            site.get(),
                            keysOf(command).rootPrefix(),
                            key -> context.client.kv().get(key).map(KeyValue::value))
                    .orElseThrow(() -> new IllegalStateException(
                            "this cluster has no link from site " + site.get().site() + "; see: pharos sites list"));
            context.warn("the copy of site " + link.site() + " is " + link.describe(Instant.now()));
            return context;
        } catch (RuntimeException failure) {
            context.close();
            throw failure;
        }
    }

    /** Returns the connection flags of a command, and asks for a missing password. */
    public static ConnectionFlags connectionFlags(RunningCommand command, Map<String, String> environment) {
        ConnectionFlags flags = ConnectionFlags.of(toUnicode(command.arguments().values()), toUnicode(environment));
        for (Map.Entry<String, String> timeout : command.defaultTimeouts().entrySet()) {
            if (flags.duration(timeout.getKey()).isEmpty()) {
                flags = flags.with(timeout.getKey(), timeout.getValue());
            }
        }
        return flags.lacksPassword()
                ? flags.with("password", ByteText.toUnicode(PasswordPrompt.ask(command, "Password: ")))
                : flags;
    }

    private static Map<String, String> toUnicode(Map<String, String> bytes) {
        Map<String, String> texts = new HashMap<>(bytes);
        texts.replaceAll((name, value) -> ByteText.toUnicode(value));
        return texts;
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
        return command.arguments().optionalString(flag).map(ByteText::toUnicode);
    }

    public Client client() {
        return client;
    }

    public LiveCluster liveCluster() {
        return new LiveCluster(client, timeout);
    }

    public Optional<TlsOptions> tls() {
        return flags.tls();
    }

    /** Requests the data of a console page over HTTP, which needs no leader. */
    public MemberPage fetchPage(Endpoint endpoint, String page, Map<String, String> parameters) throws IOException {
        String query = parameters.entrySet().stream()
                .map(parameter -> parameter.getKey() + "=" + URLEncoder.encode(parameter.getValue(), UTF_8))
                .collect(Collectors.joining("&"));
        return MemberPage.fetch(
                endpoint,
                "/ui/api/" + page + "?" + query,
                tls(),
                timeout.plus(ConsoleApiClient.SERVER_WAIT),
                authorization());
    }

    private Optional<String> authorization() throws IOException {
        Credentials credentials = flags.credentials().or(this::loginOfFile).orElse(null);
        if (credentials instanceof Credentials.UserPassword login) {
            return Optional.of(basic(login.user(), login.password()));
        } else if (credentials instanceof Credentials.PasswordFile login) {
            return Optional.of(basic(login.user(), firstLineOf(login.file())));
        } else if (credentials instanceof Credentials.TokenFile token) {
            return Optional.of(firstLineOf(token.file()));
        }
        return credentials instanceof Credentials.Token token ? Optional.of(token.token()) : Optional.empty();
    }

    private Optional<Credentials> loginOfFile() {
        return flags.value("credentials")
                .map(path -> CredentialsFile.read(Path.of(path)))
                .flatMap(file -> file.value("password")
                        .flatMap(password ->
                                file.value("user").map(user -> new Credentials.UserPassword(user, password))));
    }

    private static String firstLineOf(Path file) throws IOException {
        return Files.readString(file).lines().findFirst().orElse("");
    }

    private static String basic(String user, String password) {
        return "Basic " + Base64.getEncoder().encodeToString((user + ":" + password).getBytes(UTF_8));
    }

    public DiscoveryKeys keys() {
        return keys;
    }

    /** Reports an invalid service name or instance ID as a usage error. */
    void requireNames(String service, String id) {
        ExitException.checkingArguments(() -> keys.key(service, DiscoveryKeys.KeyType.INSTANCE, id));
    }

    RegistryReader registry() {
        return new RegistryReader(client, timeout(), keys);
    }

    DiscoveryAdmin admin() {
        return new DiscoveryAdmin(
                client.kv().withTimeout(timeout()), client.leases().withTimeout(timeout()), keys);
    }

    public Duration timeout() {
        return timeout;
    }

    /**
     * Reads a service.
     *
     * @throws ExitException if the registry has neither instances nor settings of it
     */
    ServiceRecord service(String name) {
        ExitException.checkingArguments(() -> keys.servicePrefix(name));
        return registry()
                .service(name)
                .orElseThrow(() -> notFound(
                        name,
                        "the registry has no service " + name + "; if it had instances, see: pharos services events "
                                + TerminalText.shellWord(name)));
    }

    /**
     * Reads an instance.
     *
     * @throws ExitException if the registry has neither the instance nor an override for it
     */
    InstanceRecord instance(String service, String id) {
        Map<String, InstanceRecord> records = service(service).recordsById();
        return Optional.ofNullable(records.get(id))
                .orElseThrow(() -> notFound(
                        service,
                        "the registry has no instance " + service + "/" + id + "; known instances: "
                                + (records.isEmpty()
                                        ? "none"
                                        : TerminalText.firstOf(List.copyOf(records.keySet()), MAX_LISTED_IDS))));
    }

    /** Also mentions consumers that still call instances which the registry has lost. */
    private ExitException notFound(String service, String text) {
        ConsumerSummary summary = registry().consumers(service);
        return ExitException.error(ByteText.ofUnicode(
                text + (summary.preservingCount() == 0 ? "" : "; " + describePreserved(service, summary))));
    }

    String describePreserved(String service, ConsumerSummary summary) {
        List<String> ids = lostIds(service);
        return summary.text()
                + (ids.isEmpty()
                        ? "; drain those with --ahead"
                        : "; lost most recently: " + TerminalText.firstOf(ids, MAX_LISTED_IDS));
    }

    boolean mayBePreserved(String service, String id) {
        return registry().consumers(service).preservingCount() > 0
                && lostIds(service).contains(id);
    }

    /** Returns the instances that the registry has lost, newest first. Only a member knows them. */
    private List<String> lostIds(String service) {
        Map<String, String> lastCauses = new LinkedHashMap<>();
        try {
            JsonObject page =
                    new ConsoleApiClient(this).get("services", Map.of("registry", keys.root(), "service", service));
            ConsoleApiClient.objects(page, "events").stream()
                    .filter(event -> !event.get("cause").getAsString().matches("overridden|reset"))
                    .forEach(event -> lastCauses.putIfAbsent(
                            event.get("id").getAsString(), event.get("cause").getAsString()));
        } catch (ExitException | CallFailedException unknown) {
            return List.of();
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
        lastCauses.values().retainAll(Set.of("expired", "revoked", "removed"));
        return List.copyOf(lastCauses.keySet());
    }

    /** Prints a result in the requested format. */
    public void print(Supplier<String> text, Supplier<JsonElement> json) {
        String output = isJson ? TerminalText.json(json.get() + "\n") : TerminalText.lines(text.get());
        command.out().print(ByteText.ofUnicode(output)).flush();
    }

    /** Prints a warning to standard error. */
    public void warn(String text) {
        command.printDiagnostic(ByteText.ofUnicode(TerminalText.lines(text)));
    }

    @Override
    public void close() {
        client.close();
    }

    /** Returns whether a flag, a variable or a credentials file says where the cluster is. */
    public boolean hasEndpoints() {
        return flags.value("endpoints").or(() -> flags.value("discovery-srv")).isPresent();
    }
}
