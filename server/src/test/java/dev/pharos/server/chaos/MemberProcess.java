package dev.pharos.server.chaos;

import dev.pharos.testkit.await.Await;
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

    /** Waits for a line that contains the text. A response can reach the test before what was logged about it. */
    default void awaitOutput(String text) {
        try {
            Await.until(() -> tail().stream().anyMatch(line -> line.contains(text)));
        } catch (AssertionError timeout) {
            throw new AssertionError("no line contains \"" + text + "\": " + describe(), timeout);
        }
    }

    /** Returns the state of the process, for error messages. */
    String describe();

    /** Ends the process. Its data is kept. */
    @Override
    void close();
}
