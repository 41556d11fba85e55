package dev.pharos.client;

import dev.pharos.client.internal.CredentialsFile;
import dev.pharos.wire.internal.GoDuration;
import dev.pharos.wire.internal.SrvRecord;
import dev.pharos.wire.internal.SrvResolver;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The command-line flags with which all Pharos tools connect to a cluster. Your application can offer the same flags.
 * As in {@code etcdctl}, each flag has an environment variable. For example, the variable of {@code --password-file} is
 * {@code ETCDCTL_PASSWORD_FILE}.
 *
 * <p>A flag takes precedence over its own variable, and over variables that would contradict the flag. For example, if
 * {@code --user} is given, a token in the environment is ignored.
 *
 * <p>The variable of {@code --credentials} is {@code PHAROS_CREDENTIALS}. A credentials file replaces all other
 * variables except the timeouts, so that an application never uses the identity of the shell that starts it.
 *
 * <p>The two flags that begin with {@code insecure} have no variable, because such a variable would weaken the security
 * of every process started from the same shell.
 */
public final class ConnectionFlags {
    /**
     * The definition of a flag. The name does not include the leading dashes.
     *
     * @param label the placeholder for the value in help pages, or an empty string if the flag takes no value
     */
    public record Definition(String name, String label, String description) {}

    /** The flags that specify the addresses of the members. */
    public static final List<Definition> LOCATION = List.of(
            new Definition(
                    "credentials",
                    "FILE",
                    "file with the endpoints, the CA and the identity (default: $PHAROS_CREDENTIALS)"),
            new Definition("endpoints", "URLS", "comma-separated URLs of the members (default: 127.0.0.1:2379)"),
            new Definition("discovery-srv", "DOMAIN", "find the members in the SRV records of this domain"),
            new Definition("discovery-srv-name", "NAME", "suffix of the service name in the SRV query"),
            new Definition("insecure-discovery", "", "also use SRV records of members without TLS"));

    /** All flags, in the order of help pages. */
    public static final List<Definition> ALL = Stream.concat(
                    LOCATION.stream(),
                    Stream.of(
                            new Definition("cacert", "FILE", "CA certificates for verifying the members (PEM)"),
                            new Definition("cert", "FILE", "client certificate (PEM)"),
                            new Definition("key", "FILE", "private key of the client certificate (PEM)"),
                            new Definition("insecure-skip-tls-verify", "", "do not verify the members' certificates"),
                            new Definition("user", "NAME[:PASSWORD]", "user to authenticate as"),
                            new Definition(
                                    "password-file", "FILE", "file with the user's password, read at each login"),
                            new Definition(
                                    "password",
                                    "PASSWORD",
                                    "the user's password; visible to other users of this machine"),
                            new Definition(
                                    "token-file",
                                    "FILE",
                                    "file with an auth token to use instead of --user; reread after a rejection"),
                            new Definition("auth-jwt-token", "TOKEN", "auth token to use instead of --user"),
                            new Definition(
                                    "dial-timeout", "TIME", "timeout for a connection attempt or login (default: 2s)"),
                            new Definition("command-timeout", "TIME", "timeout for a request (default: 5s)")))
            .toList();

    private static final Set<String> CREDENTIALS =
            Set.of("user", "password", "password-file", "token-file", "auth-jwt-token");

    private final Map<String, String> values;

    private ConnectionFlags(Map<String, String> values) {
        this.values = values;
    }

    /**
     * Combines command-line flags with environment variables. An empty value is treated as not set.
     *
     * @param flags the values of the flags that were given, by name
     * @param environment usually {@code System.getenv()}
     */
    public static ConnectionFlags of(Map<String, String> flags, Map<String, String> environment) {
        Map<String, String> variables = withCredentialsFile(flags, environment);
        Map<String, String> values = new HashMap<>();
        for (Definition flag : ALL) {
            String variable = variableOf(flag.name());
            boolean isIgnored = flag.name().startsWith("insecure") || contradicts(flag.name(), flags);
            String given = flags.getOrDefault(flag.name(), "");
            values.put(flag.name(), !given.isEmpty() || isIgnored ? given : variables.getOrDefault(variable, ""));
        }
        if (flags.getOrDefault("discovery-srv", "").isEmpty()
                && !values.getOrDefault("endpoints", "").isEmpty()) {
            values.remove("discovery-srv");
        }
        if (flags.getOrDefault("user", "").isEmpty()
                && !(flags.getOrDefault("password", "") + flags.getOrDefault("password-file", "")).isEmpty()) {
            values.computeIfPresent("user", (name, user) -> user.replaceFirst("(?s):.*", ""));
        }
        return new ConnectionFlags(values);
    }

    private static String variableOf(String flag) {
        return "ETCDCTL_" + flag.toUpperCase(Locale.ROOT).replace('-', '_');
    }

    /**
     * Returns the environment in which the credentials file, if there is one, has replaced the variables of
     * {@code etcdctl}. The login stays in the file, so that clients notice when it changes.
     */
    static Map<String, String> withCredentialsFile(Map<String, String> flags, Map<String, String> environment) {
        String given = flags.getOrDefault("credentials", "");
        String path = given.isEmpty() ? environment.getOrDefault(CredentialsFile.VARIABLE, "") : given;
        if (path.isEmpty()) {
            return environment;
        }
        Map<String, String> values =
                new HashMap<>(CredentialsFile.read(Path.of(path)).values());
        values.put("credentials", path);
        Map<String, String> replaced = new HashMap<>(environment);
        for (Definition flag : ALL) {
            String name = flag.name();
            if (values.containsKey(name)
                    && !CREDENTIALS.contains(name)
                    && flags.getOrDefault(name, "").isEmpty()) {
                replaced.put(variableOf(name), values.get(name));
            } else if (!name.endsWith("-timeout")) {
                replaced.remove(variableOf(name));
            }
        }
        return replaced;
    }

    /**
     * Returns whether the environment variable of the named flag must be ignored because it contradicts the given
     * flags.
     */
    public static boolean contradicts(String name, Map<String, String> flags) {
        Predicate<String> isGiven = flag -> !flags.getOrDefault(flag, "").isEmpty();
        return switch (name) {
            case "discovery-srv" -> isGiven.test("endpoints");
            case "insecure-skip-tls-verify" -> isGiven.test("cacert");
            case "auth-jwt-token", "token-file" -> CREDENTIALS.stream().anyMatch(isGiven);
            case "password" ->
                isGiven.test("password-file") || flags.getOrDefault("user", "").contains(":");
            default -> false;
        };
    }

    /** Returns a copy of these flags in which the named flag has the given value. */
    public ConnectionFlags with(String name, String value) {
        Map<String, String> changed = new HashMap<>(values);
        changed.put(name, value);
        return new ConnectionFlags(changed);
    }

    /** Returns the value of the named flag, or the value of its environment variable if the flag was not given. */
    public Optional<String> value(String name) {
        return Optional.ofNullable(values.get(name)).filter(value -> !value.isEmpty());
    }

    private Optional<Path> file(String name) {
        return value(name).map(Path::of);
    }

    private boolean isTrue(String name) {
        return value(name)
                .filter(value -> value.matches("1|[tT]|true|True|TRUE"))
                .isPresent();
    }

    /**
     * Returns a client builder that is configured with these flags. If the flags request SRV discovery, this method
     * looks up the SRV records.
     *
     * @throws IllegalArgumentException if a flag is invalid, or if the DNS lookup finds no members
     */
    public ClientBuilder builder() {
        return configure(
                Client.builder().endpoints(members().stream().map(Member::url).toList()));
    }

    /** Applies all flags except the endpoints. */
    ClientBuilder configure(ClientBuilder builder) {
        file("credentials").ifPresent(builder::credentialsFile);
        tls().ifPresent(builder::tls);
        credentials().ifPresent(builder::credentials);
        duration("dial-timeout").ifPresent(builder::connectTimeout);
        duration("command-timeout").ifPresent(builder::callTimeout);
        return builder;
    }

    /**
     * Returns the value of the named flag as a duration. The result is empty if the flag is not set, or if the duration
     * is zero or negative.
     */
    public Optional<Duration> duration(String name) {
        try {
            return value(name).map(GoDuration::parse).filter(time -> !time.isNegative() && !time.isZero());
        } catch (IllegalArgumentException malformed) {
            throw new IllegalArgumentException(
                    "--" + name + " " + values.get(name) + " is not a valid duration, such as 500ms or 30s", malformed);
        }
    }

    /** A member, with its priority and weight if it was found in DNS. */
    public record Member(String url, int priority, int weight) {}

    /**
     * Returns the members of the cluster. If the members are looked up in DNS, members with TLS come first.
     *
     * @throws IllegalArgumentException if the DNS lookup finds no members
     */
    public List<Member> members() {
        return value("discovery-srv")
                .map(this::lookUp)
                .orElseGet(() -> Stream.of(
                                value("endpoints").orElse("127.0.0.1:2379").split(",", -1))
                        .map(url -> new Member(url.strip(), 0, 0))
                        .toList());
    }

    private List<Member> lookUp(String domain) {
        boolean acceptsPlaintext = isTrue("insecure-discovery");
        String suffix = value("discovery-srv-name").map(name -> "-" + name).orElse("") + "._tcp." + domain;
        List<Member> found = new ArrayList<>();
        List<String> failures = new ArrayList<>();
        for (String scheme : acceptsPlaintext ? List.of("https", "http") : List.of("https")) {
            try {
                String service = (scheme.equals("https") ? "_etcd-client-ssl" : "_etcd-client") + suffix;
                for (SrvRecord srv : SrvResolver.fromSystemProperty().resolve(service)) {
                    found.add(new Member(scheme + "://" + srv.hostAndPort(), srv.priority(), srv.weight()));
                }
            } catch (SrvResolver.SrvLookupException missing) {
                failures.add(missing.getMessage());
            }
        }
        if (found.isEmpty()) {
            throw new IllegalArgumentException("--discovery-srv found no members (" + String.join("; ", failures) + ")"
                    + (acceptsPlaintext ? "" : "; for members without TLS, add --insecure-discovery"));
        }
        return found;
    }

    /** Returns the TLS options, or an empty result if no TLS flag is set. */
    public Optional<TlsOptions> tls() {
        TlsOptions tls = new TlsOptions(
                file("cacert"),
                file("cert"),
                file("key"),
                isTrue("insecure-skip-tls-verify") ? TlsOptions.Verification.SKIPPED : TlsOptions.Verification.CHECKED,
                Optional.empty());
        return Optional.of(tls).filter(given -> !given.equals(TlsOptions.defaults()));
    }

    /** Returns whether a user is specified without a password. An application can then prompt for the password. */
    public boolean lacksPassword() {
        return value("user").filter(user -> !user.contains(":")).isPresent()
                && CREDENTIALS.stream()
                        .allMatch(name -> name.equals("user") || value(name).isEmpty());
    }

    /** Returns the login; empty if there is none, as with a client certificate. */
    public Optional<Credentials> credentials() {
        return value("auth-jwt-token")
                .<Credentials>map(Credentials.Token::new)
                .or(() -> file("token-file").map(Credentials.TokenFile::new))
                .or(() -> value("user").map(this::login));
    }

    private Credentials login(String user) {
        if (value("password").isPresent()) {
            return new Credentials.UserPassword(user, value("password").get());
        }
        int colon = user.indexOf(':');
        if (colon >= 0) {
            return new Credentials.UserPassword(user.substring(0, colon), user.substring(colon + 1));
        }
        return file("password-file")
                .map(file -> new Credentials.PasswordFile(user, file))
                .orElseThrow(() -> new IllegalArgumentException("the user " + user
                        + " has no password; use --user NAME:PASSWORD, or set"
                        + " --password-file or ETCDCTL_PASSWORD_FILE"));
    }
}
