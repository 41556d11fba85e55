package dev.pharos.client.internal.channel;

import dev.pharos.client.model.CallFailedException;
import java.util.Optional;

/** Receives the responses of a stream, one call at a time, on the network thread. Must not block. */
public interface StreamListener<A> {
    /** The stream is connected; requests are now sent at once. */
    default void onStart() {}

    /** Called for each response that {@link RequestStream#request} asked for. */
    void onMessage(A message);

    /** The stream has ended; no more calls follow. Empty if the server completed the stream normally. */
    void onEnd(Optional<CallFailedException> failure);
}
