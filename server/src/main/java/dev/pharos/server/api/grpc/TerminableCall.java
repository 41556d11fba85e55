package dev.pharos.server.api.grpc;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;

/**
 * A server call that can be ended from outside its service, for example when there is no leader. Whatever the service
 * sends afterwards is dropped, as after a cancellation by the client. The lock separates the end from a response that
 * is being sent.
 */
class TerminableCall<Q, A> extends SimpleForwardingServerCall<Q, A> {
    @GuardedBy("this")
    private boolean ended;

    TerminableCall(ServerCall<Q, A> call) {
        super(call);
    }

    void end(Status status, Metadata trailers) {
        synchronized (this) {
            if (ended) {
                return;
            }
            ended = true;
        }
        try {
            delegate().close(status, trailers);
        } catch (IllegalStateException alreadyClosed) {
            // The service or gRPC itself has closed the call first.
            return;
        }
    }

    synchronized boolean isEnded() {
        return ended;
    }

    @Override
    public synchronized void sendHeaders(Metadata headers) {
        if (!ended) {
            super.sendHeaders(headers);
        }
    }

    @Override
    public synchronized void sendMessage(A message) {
        if (!ended) {
            super.sendMessage(message);
        } else if (message instanceof EncodedMessage unsent) {
            unsent.close();
        }
    }

    @Override
    public synchronized void close(Status status, Metadata trailers) {
        if (!ended) {
            super.close(status, trailers);
        }
    }

    @Override
    public boolean isCancelled() {
        return isEnded() || super.isCancelled();
    }
}
