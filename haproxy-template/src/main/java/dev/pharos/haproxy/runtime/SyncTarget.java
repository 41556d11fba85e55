package dev.pharos.haproxy.runtime;

import dev.pharos.haproxy.runtime.RunningHaproxy.ApplyResult;
import java.util.List;

/** The application that uses the rendered files, such as HAProxy. */
public interface SyncTarget extends AutoCloseable {
    /**
     * Computes how to update the application; changes nothing.
     *
     * @param running the text of the main file that the application uses now
     */
    UpdatePlan plan(String running, String wanted);

    /** Updates the application. The files must already be written. */
    ApplyResult apply(UpdatePlan plan) throws InterruptedException;

    /** Returns how the running application differs from this configuration, as far as it reports its state. */
    List<String> drift(String wanted);

    /** Returns whether the application is running, as far as that is known. */
    boolean isRunning();

    /** Returns whether this process starts the target, so that both have the same permissions and the same network. */
    default boolean isChild() {
        return false;
    }

    @Override
    default void close() {}

    /**
     * Takes the requests from the running servers that the wanted configuration drains, disables or removes. Returns
     * whether there were any.
     */
    default boolean disableServers(String wanted) {
        return false;
    }
}
