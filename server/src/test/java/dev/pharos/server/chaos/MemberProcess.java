package dev.pharos.server.chaos;

import java.util.List;

/** The process of a member, either Pharos or a real etcd. */
public interface MemberProcess extends AutoCloseable {
    /** Waits until the process serves requests. Fails if it ends before that. */
    void awaitReady();

    boolean isAlive();

    long pid();

    void kill9();

    /** Sends SIGTERM, as a supervisor does, and returns the exit code. */
    int terminate();

    /** Waits until the process ends by itself, and returns its exit code. */
    int awaitEnd();

    /** Returns at least the latest lines of the output. */
    List<String> tail();

    /** Returns the state of the process, for error messages. */
    String describe();

    /** Ends the process. Its data is kept. */
    @Override
    void close();
}
