package dev.pharos.cli.pharos.services;

import dev.pharos.runtime.process.ExitCode;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.text.ByteText;
import java.time.Duration;

/** Waits until all programs that follow a service have noticed a change. */
final class FollowerSyncWait {
    private static final long POLL_MILLIS = 100;

    private FollowerSyncWait() {}

    /**
     * Waits until all followers have acknowledged the revision. Without any known follower, waits for the whole time,
     * because some programs may follow the service without acknowledgements.
     *
     * @throws ExitException if a follower hasn't acknowledged it in time
     */
    static void await(ServicesContext context, String service, long revision, Duration timeout)
            throws InterruptedException {
        long start = System.nanoTime();
        FollowerSummary summary = context.registry().followers(service);
        while (summary.count() == 0 || summary.minRevision() < revision) {
            if (System.nanoTime() - start >= timeout.toNanos()) {
                if (summary.count() == 0) {
                    return;
                }
                throw new ExitException(
                        ExitCode.ERROR,
                        ByteText.ofUnicode("the change is made, but not all of the " + summary.count()
                                + " programs that follow " + service + " have noticed it"));
            }
            Thread.sleep(POLL_MILLIS);
            summary = context.registry().followers(service);
        }
    }
}
