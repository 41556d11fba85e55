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
    private static final String NOT_GRPC = "the port does not serve gRPC: run \"pharos doctor\" to check whether the"
            + " member is waiting for a quorum, and use the client port (2379), not the peer port (2380)";
    private static final String USE_HTTPS = "use https:// in the endpoint";
    private static final String OTHER_HOST =
            "the server certificate is not valid for this host name: set TlsOptions.serverName";

    /**
     * @param symptom a part of the message of gRPC, Netty, the JDK or a server, which have no codes for these errors
     */
    private record ConnectionHint(String symptom, Cause cause, String advice) {}

    private static final List<ConnectionHint> CONNECTION_HINTS = List.of(
            new ConnectionHint(
                    "Connection refused",
                    Cause.CONNECTION_REFUSED,
                    "no server is listening at this address: start the server or correct the endpoint"),
            new ConnectionHint(
                    "not an SSL/TLS record",
                    Cause.WRONG_PROTOCOL,
                    "the server does not use TLS: use http:// in the endpoint"),
            new ConnectionHint(
                    "Network closed for unknown reason",
                    Cause.WRONG_PROTOCOL,
                    "the server closed the connection immediately: if the server uses TLS, " + USE_HTTPS),
            new ConnectionHint(
                    "Connection reset",
                    Cause.WRONG_PROTOCOL,
                    "the server dropped the connection: if this persists and the server uses TLS, " + USE_HTTPS),
            new ConnectionHint(
                    "First received frame was not SETTINGS",
                    Cause.WRONG_PROTOCOL,
                    NOT_GRPC + "; if the server uses TLS, " + USE_HTTPS),
            new ConnectionHint("Failed ALPN negotiation", Cause.WRONG_PROTOCOL, NOT_GRPC),
            new ConnectionHint(
                    "unable to find valid certification path",
                    Cause.CERTIFICATE,
                    "the server certificate is not signed by a trusted CA: check that the endpoint belongs to your"
                            + " cluster, or set TlsOptions.caCertificates"),
            new ConnectionHint(
                    "NotAfter",
                    Cause.CERTIFICATE_EXPIRED,
                    "the server certificate or its CA has expired: renew it, or correct the clock of this machine"),
            new ConnectionHint(
                    "NotBefore",
                    Cause.CERTIFICATE,
                    "the server certificate is not valid yet: check the clocks of this machine and of the issuer"),
            new ConnectionHint("No subject alternative", Cause.CERTIFICATE, OTHER_HOST),
            new ConnectionHint("No name matching", Cause.CERTIFICATE, OTHER_HOST),
            new ConnectionHint(
                    "Received fatal alert",
                    Cause.CERTIFICATE,
                    "the server may require a different client certificate: check the server log, and set"
                            + " TlsOptions.certificate"),
            new ConnectionHint(
                    EtcdError.NO_LEADER.message(),
                    Cause.NO_LEADER,
                    "the cluster has no quorum: a majority of members must be running and able to reach each other"));

    private static final String UNKNOWN_HOST = "unknown host - check the name and the DNS server";

    /** The bytes that a server sent instead of a TLS record or an HTTP/2 frame, at the end of Netty's message. */
    private static final Pattern RECEIVED_BYTES = Pattern.compile("(\\. Hex dump for first 5 bytes)?: [0-9a-f]{10,}$");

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
            case USER_EMPTY ->
                "authentication is enabled: set the client's credentials, for example with PHAROS_CREDENTIALS";
            case AUTH_FAILED -> "check the user name and password in the client's credentials";
            case PERMISSION_DENIED ->
                "the user has no role that grants this access; extend an application with pharos apps, or run:"
                        + " etcdctl role grant-permission ROLE readwrite KEY";
            case NO_SPACE ->
                "delete keys or compact old revisions; if the server is etcd, also defragment and disarm the alarm";
            case COMPACTED -> "the requested revision is no longer available: read the current state instead";
            case REQUEST_TOO_LARGE -> "send a smaller request, or raise --max-request-bytes on the servers";
            case TOO_MANY_OPERATIONS -> "split the transaction, or raise --max-txn-ops on the servers";
            case UNHEALTHY, NOT_ENOUGH_STARTED_MEMBERS -> "restart the members that are down, then retry";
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
                                        ? "the connection was closed before the server responded"
                                        : root.toString()))
                        .replaceFirst("");
    }
}
