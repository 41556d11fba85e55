package dev.pharos.server.cluster.peer.connection;

import io.netty.handler.timeout.ReadTimeoutException;
import java.net.NoRouteToHostException;
import java.time.Duration;

/**
 * The result of a request to another member.
 *
 * @param status the HTTP status; 0 if there was no response
 * @param text the body of the response, or why there was none
 */
record PeerResponse(int status, String text, Duration took) {
    static PeerResponse failed(String reason) {
        return new PeerResponse(0, reason, Duration.ZERO);
    }

    boolean hasResponse() {
        return status != 0;
    }

    /** The reason of a failure, for logs. */
    String reason() {
        return hasResponse() ? "HTTP status " + status + " " + text.strip() : text;
    }

    static String reasonOf(Throwable cause) {
        if (cause instanceof ReadTimeoutException) {
            return "timed out while waiting for data";
        }
        String message = cause.getMessage();
        if (message != null && cause instanceof NoRouteToHostException) {
            // Netty's native transport writes "null: ADDRESS".
            return message.replaceFirst("^null:", "no route to host:");
        }
        return message == null ? cause.getClass().getSimpleName() : message;
    }
}
