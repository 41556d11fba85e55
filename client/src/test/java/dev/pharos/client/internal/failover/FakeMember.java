package dev.pharos.client.internal.failover;

import dev.pharos.client.model.Endpoint;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** A member connection whose state a test can change. */
final class FakeMember implements MemberConnection {
    enum State {
        SERVING,
        /** Reachable, but fails health checks. */
        NO_LEADER,
        /** Connected, but never responds. */
        UNRESPONSIVE,
        DOWN
    }

    private static final int TIMEOUT_SECONDS = 2;

    private final Endpoint endpoint;
    private final ManualScheduler scheduler;
    private final List<ConnectListener> listeners = new ArrayList<>();
    private State state = State.SERVING;
    private boolean connected;
    private boolean closed;
    private Object connectionId = new Object();
    private int attempts;
    private int questions;
    private boolean retired;
    private boolean answersOtherCalls;

    FakeMember(Endpoint endpoint, ManualScheduler scheduler) {
        this.endpoint = endpoint;
        this.scheduler = scheduler;
    }

    void setState(State next) {
        state = next;
        connected &= next != State.DOWN;
    }

    void answerOtherCalls() {
        answersOtherCalls = true;
    }

    int connectAttempts() {
        return attempts;
    }

    int healthChecks() {
        return questions;
    }

    boolean isShutdown() {
        return retired;
    }

    @Override
    public Endpoint endpoint() {
        return endpoint;
    }

    @Override
    public boolean isConnected() {
        return connected;
    }

    @Override
    public Object connectionId() {
        return connectionId;
    }

    @Override
    public long lastServedAt() {
        return answersOtherCalls ? scheduler.nanos() : scheduler.nanos() - TimeUnit.HOURS.toNanos(1);
    }

    @Override
    public void connect(ConnectListener listener) {
        listeners.add(listener);
        if (connected) {
            listener.onConnected();
        } else {
            tryToConnect();
        }
    }

    private void tryToConnect() {
        attempts++;
        connected = state != State.DOWN && state != State.UNRESPONSIVE;
        listeners.removeIf(ConnectListener::isCancelled);
        for (ConnectListener listener : List.copyOf(listeners)) {
            if (connected) {
                listener.onConnected();
            } else if (state == State.DOWN) {
                listener.onFailed();
            }
        }
    }

    @Override
    public CompletableFuture<Boolean> checkHealth() {
        questions++;
        CompletableFuture<Boolean> answer = new CompletableFuture<>();
        if (state == State.UNRESPONSIVE) {
            Future<?> unused = scheduler.schedule(() -> answer.complete(false), TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } else {
            answer.complete(state == State.SERVING);
        }
        return answer;
    }

    @Override
    public void retryNow() {
        if (connected && state == State.UNRESPONSIVE) {
            connected = false;
            connectionId = new Object();
        }
        if (!connected) {
            tryToConnect();
        }
    }

    @Override
    public void shutdown() {
        retired = true;
    }

    @Override
    public void close() {
        connected = false;
        closed = true;
    }

    boolean isClosed() {
        return closed;
    }

    @Override
    public String toString() {
        return endpoint + " " + state;
    }
}
