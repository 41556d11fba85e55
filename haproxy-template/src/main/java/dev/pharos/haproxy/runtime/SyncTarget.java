package dev.pharos.haproxy.runtime;

import dev.pharos.haproxy.runtime.RunningHaproxy.ApplyResult;
import java.util.List;

/** The program that uses the rendered files, such as HAProxy. */
public interface SyncTarget extends AutoCloseable {
    /**
     * Computes how to update the program; changes nothing.
     *
     * @param running the text of the main file that the program uses now
     */
    UpdatePlan plan(String running, String wanted);

    /** Updates the program. The files must already be written. */
    ApplyResult apply(UpdatePlan plan) throws InterruptedException;

    /** Returns the differences between the running program and this text, as far as the program reports them. */
    List<String> drift(String wanted);

    /** Returns whether the program is running, as far as that is known. */
    boolean isRunning();

    /** Returns whether this program starts the target, so that both have the same permissions and the same network. */
    default boolean isChild() {
        return false;
    }

    @Override
    default void close() {}
}
