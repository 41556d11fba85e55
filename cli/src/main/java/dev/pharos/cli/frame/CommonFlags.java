package dev.pharos.cli.frame;

import dev.pharos.runtime.process.ExitCode;
import dev.pharos.runtime.process.ExitException;
import java.util.List;
import java.util.Locale;

/** The flags that all commands have, and the environment variables that set them. */
public final class CommonFlags {
    private static final String ENVIRONMENT_PREFIX = "ETCDCTL_";

    /** The variable that selects the command line: 2 for that of the v2 API; 3 is the default. */
    public static final String API_VARIABLE = ENVIRONMENT_PREFIX + "API";

    /** In alphabetical order, as help pages list them. */
    public static final List<Flag> FLAGS = List.of(
            Flag.string(
                    "auth-jwt-token",
                    "",
                    "JWT token used for authentication (if this option is used, --user and --password should not be"
                            + " set)"),
            Flag.string("cacert", "", "verify certificates of TLS-enabled secure servers using this CA bundle"),
            Flag.string("cert", "", "identify secure client using this TLS certificate file"),
            Flag.duration("command-timeout", "5s", "timeout for short running command (excluding dial timeout)"),
            Flag.bool("debug", "enable client-side debug logging"),
            Flag.duration("dial-timeout", "2s", "dial timeout for client connections"),
            Flag.string("discovery-srv", "", "domain name to query for SRV records describing cluster endpoints")
                    .withShorthand('d'),
            Flag.string("discovery-srv-name", "", "service name to query when using DNS discovery"),
            Flag.strings("endpoints", "127.0.0.1:2379", "gRPC endpoints"),
            Flag.bool("hex", "print byte strings as hex encoded strings"),
            Flag.bool("insecure-discovery", "accept insecure SRV records describing cluster endpoints")
                    .withDefault("true"),
            Flag.bool(
                    "insecure-skip-tls-verify",
                    "skip server certificate verification (CAUTION: this option should be enabled only for testing"
                            + " purposes)"),
            Flag.bool("insecure-transport", "disable transport security for client connections")
                    .withDefault("true"),
            Flag.duration("keepalive-time", "2s", "keepalive time for client connections"),
            Flag.duration("keepalive-timeout", "6s", "keepalive timeout for client connections"),
            Flag.string("key", "", "identify secure client using this TLS key file"),
            Flag.integer(
                    "max-recv-bytes",
                    "0",
                    "client-side response receive limit in bytes (if 0, it defaults to 2147483647)"),
            Flag.integer(
                    "max-request-bytes", "0", "client-side request send limit in bytes (if 0, it defaults to 2097152)"),
            Flag.string(
                    "password",
                    "",
                    "password for authentication (if this option is used, --user option shouldn't include password)"),
            Flag.string(
                    "credentials",
                    "",
                    "file with the endpoints, the CA and the identity (default: $PHAROS_CREDENTIALS)"),
            Flag.string("password-file", "", "file with the password of --user, read again at each login"),
            Flag.string("token-file", "", "file with an auth token, read again when the token is rejected"),
            Flag.string("user", "", "username[:password] for authentication (prompt if password is not supplied)"),
            Flag.string("write-out", "simple", "set the output format (fields, json, protobuf, simple, table)")
                    .withShorthand('w'));

    /** The output format of the commands of {@code pharos}. */
    public static final Flag OUTPUT =
            Flag.string("output", "table", "output format: table, json").withShorthand('o');

    private CommonFlags() {}

    /**
     * Returns whether {@link #OUTPUT} asks for JSON.
     *
     * @throws ExitException if it names an unknown format
     */
    public static boolean isJsonOutput(ParsedArguments arguments) {
        String format = arguments.string(OUTPUT.name());
        if (!format.equals("table") && !format.equals("json")) {
            throw new ExitException(
                    ExitCode.BAD_FEATURE, "unsupported output format " + format + "; use table or json");
        }
        return format.equals("json");
    }

    /** The environment variable that sets a flag. */
    public static String variable(String flag) {
        return ENVIRONMENT_PREFIX + flag.toUpperCase(Locale.ROOT).replace('-', '_');
    }

    static boolean isVariable(String name) {
        return name.startsWith(ENVIRONMENT_PREFIX);
    }
}
