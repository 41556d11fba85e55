package dev.pharos.server.api.gateway;

import com.google.protobuf.Message;
import io.grpc.Status;

/** Receives the responses and the status of a gateway call. Called on the event loop of the connection. */
interface GatewayResponse {
    /**
     * Sends a message.
     *
     * @param onSent runs when the message is sent or dropped
     */
    void send(Message message, Runnable onSent);

    /** Ends a call that was never made because its request was invalid. */
    void refuse(Status status);

    /** Ends the call with its status, and an explanation that may be empty. */
    void close(Status status, String explanation);

    /** Whether another message can be sent without buffering it. */
    boolean isWritable();
}
