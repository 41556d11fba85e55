package dev.pharos.raft.node;

import dev.pharos.raft.model.RaftEvent;
import dev.pharos.raft.model.RaftEvent.RoleChanged;
import dev.pharos.raft.model.RoleName;
import dev.pharos.raft.statemachine.RaftObserver;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;

/** Observes the events of all members of a group, so that a test can wait for a condition. */
final class GroupObserver {
    static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition news = lock.newCondition();
    private final Map<Long, RoleChanged> roles = new ConcurrentHashMap<>();
    private final Map<Long, List<Throwable>> failures = new ConcurrentHashMap<>();

    /** Returns the observer for one member. */
    RaftObserver of(long member) {
        roles.remove(member);
        failures.put(member, new CopyOnWriteArrayList<>());
        return new RaftObserver() {
            @Override
            public void onEvent(RaftEvent event) {
                if (event instanceof RoleChanged taken) {
                    roles.put(member, taken);
                }
                signalChange();
            }

            @Override
            public void onLogWrite(int entries, long nanos) {
                signalChange();
            }

            @Override
            public void onApplied(int entries) {
                signalChange();
            }

            @Override
            public void onFailure(Throwable cause) {
                failures(member).add(cause);
                signalChange();
            }
        };
    }

    void forget(long member) {
        roles.remove(member);
    }

    List<Throwable> failures(long member) {
        return failures.getOrDefault(member, List.of());
    }

    boolean leads(long member) {
        RoleChanged role = roles.get(member);
        return role != null && role.role() == RoleName.LEADER;
    }

    /** Returns the leader of the newest term that any member has reported, or 0. */
    long leader() {
        RoleChanged newest = new RoleChanged(RoleName.FOLLOWER, 0, 0);
        for (RoleChanged role : roles.values()) {
            if (role.term() > newest.term() || (role.term() == newest.term() && newest.leader() == 0)) {
                newest = role;
            }
        }
        return leads(newest.leader()) ? newest.leader() : 0;
    }

    /** Returns whether this member is {@code leader} or follows it. */
    boolean follows(long member, long leader) {
        RoleChanged role = roles.get(member);
        return role != null && role.leader() == leader;
    }

    private void signalChange() {
        lock.lock();
        try {
            news.signalAll();
        } finally {
            lock.unlock();
        }
    }

    void await(String what, BooleanSupplier condition) throws InterruptedException, TimeoutException {
        if (!await(condition, TIMEOUT)) {
            throw new TimeoutException(what + "; roles are " + roles + ", failures " + failures);
        }
    }

    /** Waits for a condition. It is checked after each event of a member, so it may only depend on such events. */
    boolean await(BooleanSupplier condition, Duration timeout) throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        lock.lock();
        try {
            while (!condition.getAsBoolean()) {
                long left = deadline - System.nanoTime();
                if (left <= 0) {
                    return false;
                }
                long unused = news.awaitNanos(Math.min(left, TimeUnit.SECONDS.toNanos(1)));
            }
            return true;
        } finally {
            lock.unlock();
        }
    }
}
