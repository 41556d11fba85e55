package dev.pharos.cli.frame;

import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.EndpointFailures;
import dev.pharos.client.model.EndpointFailures.Cause;
import dev.pharos.runtime.process.ToolLogging;
import dev.pharos.runtime.text.ByteText;
import dev.pharos.runtime.text.TerminalText;
import dev.pharos.wire.error.EtcdError;
import java.util.List;
import java.util.Map;

/** Suggests what to do about a failed call. The hint is a line of its own, because scripts may read the error. */
public final class ErrorHint {
    private static final String PREFIX = "Hint: ";

    /** The permission that a command needs, for commands whose first argument is a key. */
    private static final Map<String, String> PERMISSIONS =
            Map.of("get", "read", "watch", "read", "put", "write", "del", "write");

    private ErrorHint() {}

    /**
     * The hint for a failed call; empty if there is none.
     *
     * @param command the path of the command, such as {@code lease grant}
     */
    static String of(CallFailedException failure, String command, ParsedArguments arguments) {
        if (failure.isTimeout() && !failure.endpointFailures().isEmpty()) {
            return PREFIX + connectionHint(failure.endpointFailures());
        }
        if (!failure.explanation().isEmpty()) {
            return PREFIX + ByteText.ofUnicode(failure.explanation());
        }
        if (failure.is(EtcdError.PERMISSION_DENIED)) {
            return PREFIX + permissionHint(user(arguments), command, arguments);
        }
        if (failure.is(EtcdError.AUTH_OLD_REVISION) || failure.is(EtcdError.INVALID_AUTH_TOKEN)) {
            return PREFIX + "the token is no longer valid: get a new token, or use --user";
        }
        if (failure.is(EtcdError.AUTH_FAILED)
                && !arguments.string("password-file").isEmpty()) {
            return PREFIX + "unless a password is given, it is read from " + arguments.string("password-file");
        }
        return failure.is(EtcdError.USER_EMPTY) ? of(failure) : "";
    }

    /** The hint for a call that has reached no member, or whose login is missing or wrong; empty for other failures. */
    public static String of(CallFailedException failure) {
        if (failure.isTimeout()) {
            return PREFIX
                    + connectionHint(
                            failure.endpointFailures().isEmpty()
                                    ? EndpointFailures.of("no member responded in time")
                                    : failure.endpointFailures());
        }
        if (failure.is(EtcdError.AUTH_FAILED)) {
            return PREFIX + "if no flag sets the password, it is read from ETCDCTL_PASSWORD or ETCDCTL_PASSWORD_FILE";
        }
        return failure.is(EtcdError.USER_EMPTY) ? PREFIX + "authentication is enabled: add --user NAME" : "";
    }

    private static String connectionHint(EndpointFailures failures) {
        String text = ToolLogging.namingFlags(ByteText.ofUnicode(failures.description()));
        boolean hasAdvice = failures.causes().stream().anyMatch(cause -> cause != Cause.NO_RESPONSE);
        return hasAdvice ? text : text + ". Check --endpoints, or raise --command-timeout.";
    }

    private static String user(ParsedArguments arguments) {
        String user = arguments.string("user");
        int colon = user.indexOf(':');
        return user.isEmpty() ? "the user of this token" : "the user " + (colon < 0 ? user : user.substring(0, colon));
    }

    private static String permissionHint(String user, String command, ParsedArguments arguments) {
        String permission = PERMISSIONS.get(command);
        if (permission == null || arguments.positional().isEmpty()) {
            return user + " has no permission for this command; use a user with the role root";
        }
        // A grant replaces the role's permission for the same keys, so "write" would revoke the permission to read.
        return user + " has no permission to " + permission + " "
                + arguments.positional().get(0)
                + ". A user with the role root can grant it: etcdctl role grant-permission ROLE "
                + (permission.equals("write") ? "readwrite " : "read ") + keysOf(command, arguments);
    }

    /** Returns the key or the range of a command, as arguments for a shell. */
    private static String keysOf(String command, ParsedArguments arguments) {
        List<String> words = arguments.positional();
        String key = TerminalText.shellWord(words.get(0));
        for (String flag : List.of("prefix", "from-key")) {
            if (arguments.isSet(flag) && arguments.isTrue(flag)) {
                return key + " --" + flag;
            }
        }
        // What follows two dashes is the program that a watch runs.
        int keys = words.size() - (command.equals("watch") ? Math.max(0, arguments.countAfterDashes()) : 0);
        boolean hasRangeEnd = !command.equals("put") && keys > 1;
        return hasRangeEnd ? key + " " + TerminalText.shellWord(words.get(1)) : key;
    }
}
