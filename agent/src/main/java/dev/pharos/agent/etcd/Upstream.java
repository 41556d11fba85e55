package dev.pharos.agent.etcd;

import static dev.pharos.wire.internal.DetachedFutures.detach;

import dev.pharos.client.internal.channel.ClusterChannel;
import dev.pharos.client.internal.channel.ForwardedCall;
import dev.pharos.client.internal.channel.LeaderRequirement;
import dev.pharos.runtime.budget.LoginQueue;
import dev.pharos.wire.internal.FairBudget;
import dev.pharos.wire.internal.FairBudget.Account;
import dev.pharos.wire.internal.RetryPolicy;
import dev.pharos.wire.internal.Tenant;
import io.grpc.ClientCall;
import io.grpc.MethodDescriptor;
import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** The cluster as the endpoint sees it, and the event loop that runs the whole endpoint. */
final class Upstream {
    /**
     * How long a call waits for a member. An election takes less, and {@code etcdctl} still waits for the error, which
     * says what is wrong.
     */
    static final Duration MAX_WAIT = Duration.ofSeconds(4);

    private final FairBudget responseMemory;
    private final ClusterChannel channel;
    private final EventLoop loop;
    private final LoginQueue logins;
    private long newestRevision;
    private boolean isUnavailable;

    Upstream(ClusterChannel channel, FairBudget responseMemory) {
        this.responseMemory = responseMemory;
        this.channel = channel;
        this.loop = (EventLoop) channel.eventLoop();
        this.logins = new LoginQueue(loop);
    }

    ClusterChannel channel() {
        return channel;
    }

    EventLoop loop() {
        return loop;
    }

    /** Runs a task on the event loop after a delay. */
    void later(Duration delay, Runnable task) {
        detach(loop.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS));
    }

    LoginQueue logins() {
        return logins;
    }

    /** Opens a stream with the permissions of a caller. It fails when its member is lost or has no leader. */
    <Q, A> ForwardedCall<Q, A> openStream(
            MethodDescriptor<Q, A> method, CallerCredentials caller, ClientCall.Listener<A> listener) {
        return channel.forward(
                method,
                new ForwardedCall.Options(
                        caller.toHeaders(), LeaderRequirement.REQUIRED, RetryPolicy.STREAM, MAX_WAIT, Optional.empty()),
                listener);
    }

    /** Whether a request got no response, and no member has responded since. */
    boolean isUnavailable() {
        return isUnavailable;
    }

    void markUnavailable() {
        isUnavailable = true;
    }

    void markAvailable() {
        isUnavailable = false;
    }

    /** Opens an account for responses and events that wait for a local client. */
    Account openResponseAccount(LocalCall call) {
        return responseMemory.open(Tenant.of(call.client()), call.client());
    }

    /** Returns the highest revision that a local client has seen. No later read may be older. */
    long newestRevision() {
        return newestRevision;
    }

    void observeRevision(long revision) {
        newestRevision = Math.max(newestRevision, revision);
    }

    /** Called when the cluster's revision has gone back, as after a restore from a backup. */
    void resetRevision(long revision) {
        newestRevision = revision;
    }
}
