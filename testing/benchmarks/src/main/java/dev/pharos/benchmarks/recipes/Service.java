package dev.pharos.benchmarks.recipes;

import dev.pharos.benchmarks.cluster.MemberProcess;
import java.util.List;
import java.util.function.IntConsumer;

/** A running coordination service, with the recipes of its usual Java client. */
interface Service extends AutoCloseable {
    /** Something that a program does again and again. */
    interface Step {
        void run() throws Exception;
    }

    /** A client with a connection and a session of its own. */
    interface Program extends AutoCloseable {
        /** Returns a step that acquires the lock, runs the work, and releases the lock. */
        Step lock(String name, Runnable work);

        /** Returns a step that acquires the lock, writes a key, and releases the lock. */
        Step writeUnderLock(String name);

        Step increment(String counter);

        Step produce(String queue);

        /** Takes items one at a time until the program is closed. */
        void consume(String queue, Runnable onItem);

        /** Reports the number of instances that may be called, after each change. */
        void follow(String service, IntConsumer onChange);

        /** Registers an instance, and returns the step that deregisters it. */
        Step register(String service, String id) throws Exception;

        /** Writes a key, and returns when that is acknowledged. */
        void write() throws Exception;

        @Override
        void close();
    }

    Program connect() throws InterruptedException;

    List<MemberProcess> members();

    /** Waits until all members serve, and returns the leader. */
    MemberProcess awaitLeader() throws InterruptedException;

    @Override
    void close();
}
