package dev.pharos.client.model;

import dev.pharos.wire.Internal;
import dev.pharos.wire.error.EtcdError;
import io.grpc.Status;
import java.net.UnknownHostException;
import java.nio.channels.ClosedChannelException;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;

/**
 * Adds a hint about the next step to the messages of errors whose cause is known.
 *
 * @hidden
 */
@Internal
public final class ErrorHints {
    private static final String NOT_GRPC = "this is not a gRPC port: clients use port 2379, not 2380;"
            + " or the member still waits for a quorum, which pharos doctor shows";

    /** Connection errors: a part of the message of gRPC, Netty, the JDK or a server, and the hint. */
    private static final Map<String, String> CONNECTION_HINTS = Map.ofEntries(
            Map.entry("Connection refused", "nothing listens there: start the server, or correct the port"),
            Map.entry("not an SSL/TLS record", "the server does not use TLS: write http:// in front of the endpoint"),
            Map.entry(
                    "Network closed for unknown reason",
                    "the server closes the connection at once: if it uses TLS,"
                            + " write https:// in front of the endpoint"),
            Map.entry(
                    "Connection reset",
                    "the server has dropped the connection: if that repeats and it uses TLS,"
                            + " write https:// in front of the endpoint"),
            Map.entry(
                    "First received frame was not SETTINGS",
                    NOT_GRPC + "; if the server uses TLS, write https:// in front of the endpoint"),
            Map.entry("Failed ALPN negotiation", NOT_GRPC),
            Map.entry(
                    "unable to find valid certification path",
                    "its certificate is not signed by a CA that this client trusts: TlsOptions.caCertificates"),
            Map.entry("No subject alternative", "its certificate is for another host name: TlsOptions.serverName"),
            Map.entry("No name matching", "its certificate is for another host name: TlsOptions.serverName"),
            Map.entry(
                    "Received fatal alert",
                    "it may require another client certificate: TlsOptions.certificate; its log has the reason"),
            Map.entry(
                    EtcdError.NO_LEADER.message(),
                    "the cluster has no quorum: too few members run and reach each other"));

    private static final String UNKNOWN_HOST = "unknown host - check the name and the DNS server";

    /** The bytes that a server sent instead of a TLS record, at the end of Netty's message. */
    private static final Pattern RECEIVED_BYTES = Pattern.compile(": [0-9a-f]{10,}$");

    private ErrorHints() {}

    /** Returns the message of a failed call: status code, text and hint. */
    static String message(Status.Code code, String text, String explanation) {
        String hint = !explanation.isEmpty()
                ? explanation
                : EtcdError.withMessage(text).map(ErrorHints::hintFor).orElse("");
        return code + ": " + text + (hint.isEmpty() ? "" : " - " + hint);
    }

    private static String hintFor(EtcdError error) {
        return switch (error) {
            case USER_EMPTY -> "the servers require a login: set the client's credentials";
            case AUTH_FAILED -> "check the name and password in the client's credentials";
            case PERMISSION_DENIED ->
                "one of the user's roles must cover these keys: etcdctl role grant-permission ROLE readwrite KEY";
            case NO_SPACE ->
                "delete keys or compact old revisions; if the server is etcd, also defragment and disarm the alarm";
            case COMPACTED -> "revisions before the compacted one no longer exist: read the current state instead";
            case REQUEST_TOO_LARGE -> "raise the servers' limit with --max-request-bytes";
            case TOO_MANY_OPERATIONS -> "raise the servers' limit with --max-txn-ops";
            case UNHEALTHY, NOT_ENOUGH_STARTED_MEMBERS -> "first restart the members that are down";
            default -> "";
        };
    }

    /** Describes why an endpoint can't be reached or doesn't serve. */
    public static String describeConnectionFailure(Status failure) {
        Throwable cause = failure.getCause();
        String text = cause == null ? String.valueOf(failure.getDescription()) : rootMessage(cause);
        return CONNECTION_HINTS.entrySet().stream()
                .filter(hint -> text.contains(hint.getKey()))
                .findFirst()
                .map(hint -> text + " - " + hint.getValue())
                .orElse(text);
    }

    private static String rootMessage(Throwable failure) {
        Throwable root = failure;
        while (root.getCause() != null && root.getCause() != root) {
            root = root.getCause();
        }
        // The message of an UnknownHostException is only the name.
        return root instanceof UnknownHostException
                ? UNKNOWN_HOST
                : RECEIVED_BYTES
                        .matcher(Objects.requireNonNullElse(
                                root.getMessage(),
                                root instanceof ClosedChannelException
                                        ? "the connection was closed before the server answered"
                                        : root.toString()))
                        .replaceFirst("");
    }
}
