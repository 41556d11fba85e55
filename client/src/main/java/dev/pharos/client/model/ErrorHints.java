package dev.pharos.client.model;

import dev.pharos.client.model.EndpointFailures.Cause;
import dev.pharos.wire.Internal;
import dev.pharos.wire.error.EtcdError;
import io.grpc.Status;
import java.net.UnknownHostException;
import java.nio.channels.ClosedChannelException;
import java.util.List;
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
    private static final String USE_HTTPS = "write https:// in front of the endpoint";
    private static final String OTHER_HOST = "its certificate is for another host name: TlsOptions.serverName";

    /**
     * @param symptom a part of the message of gRPC, Netty, the JDK or a server, which have no codes for these errors
     */
    private record ConnectionHint(String symptom, Cause cause, String advice) {}

    private static final List<ConnectionHint> CONNECTION_HINTS = List.of(
            new ConnectionHint(
                    "Connection refused",
                    Cause.CONNECTION_REFUSED,
                    "nothing listens there: start the server, or correct the port"),
            new ConnectionHint(
                    "not an SSL/TLS record",
                    Cause.WRONG_PROTOCOL,
                    "the server does not use TLS: write http:// in front of the endpoint"),
            new ConnectionHint(
                    "Network closed for unknown reason",
                    Cause.WRONG_PROTOCOL,
                    "the server closes the connection at once: if it uses TLS, " + USE_HTTPS),
            new ConnectionHint(
                    "Connection reset",
                    Cause.WRONG_PROTOCOL,
                    "the server has dropped the connection: if that repeats and it uses TLS, " + USE_HTTPS),
            new ConnectionHint(
                    "First received frame was not SETTINGS",
                    Cause.WRONG_PROTOCOL,
                    NOT_GRPC + "; if the server uses TLS, " + USE_HTTPS),
            new ConnectionHint("Failed ALPN negotiation", Cause.WRONG_PROTOCOL, NOT_GRPC),
            new ConnectionHint(
                    "unable to find valid certification path",
                    Cause.CERTIFICATE,
                    "its certificate is not signed by a CA that this client trusts: TlsOptions.caCertificates"),
            new ConnectionHint("No subject alternative", Cause.CERTIFICATE, OTHER_HOST),
            new ConnectionHint("No name matching", Cause.CERTIFICATE, OTHER_HOST),
            new ConnectionHint(
                    "Received fatal alert",
                    Cause.CERTIFICATE,
                    "it may require another client certificate: TlsOptions.certificate; its log has the reason"),
            new ConnectionHint(
                    EtcdError.NO_LEADER.message(),
                    Cause.NO_LEADER,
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
    public static EndpointFailures describeConnectionFailure(Status failure) {
        Throwable cause = failure.getCause();
        String text = cause == null ? String.valueOf(failure.getDescription()) : rootMessage(cause);
        return CONNECTION_HINTS.stream()
                .filter(hint -> text.contains(hint.symptom))
                .findFirst()
                .map(hint -> EndpointFailures.of(text + " - " + hint.advice, hint.cause))
                .orElse(EndpointFailures.of(text));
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
