package dev.pharos.client.model;

import dev.pharos.wire.Internal;
import dev.pharos.wire.error.EtcdError;
import io.grpc.Status;
import java.net.UnknownHostException;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Adds a hint about the next step to the messages of errors whose cause is known.
 *
 * @hidden
 */
@Internal
public final class ErrorHints {
    /** Connection errors: a part of the message of gRPC, Netty, the JDK or a server, and the hint. */
    private static final Map<String, String> CONNECTION_HINTS = Map.of(
            "Connection refused",
            "nothing listens there: start the server, or correct the port",
            "not an SSL/TLS record",
            "the server does not use TLS: write http:// in front of the endpoint",
            "Network closed for unknown reason",
            "the server closes the connection at once: if it uses TLS, write https:// in front of the endpoint",
            "Connection reset",
            "the server has dropped the connection: if that repeats and it uses TLS, write https:// in front of the"
                    + " endpoint",
            "First received frame was not SETTINGS",
            "this is not a gRPC port: clients use port 2379, not 2380;"
                    + " if the server uses TLS, write https:// in front of the endpoint",
            "unable to find valid certification path",
            "its certificate is not signed by a CA that this client trusts: TlsOptions.caCertificates",
            "No subject alternative",
            "its certificate is for another host name: TlsOptions.serverName",
            "No name matching",
            "its certificate is for another host name: TlsOptions.serverName",
            "Received fatal alert",
            "it may require another client certificate: TlsOptions.certificate; its log has the reason",
            EtcdError.NO_LEADER.message(),
            "the cluster has no quorum: too few members run and reach each other");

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
                : RECEIVED_BYTES.matcher(String.valueOf(root.getMessage())).replaceFirst("");
    }
}
