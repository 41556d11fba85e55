package dev.pharos.spring.internal.config;

import dev.pharos.spring.internal.connection.PharosStartupException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.context.ApplicationListener;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.log.LogMessage;

/**
 * Refreshes the application when an imported key changes: Spring Cloud updates the environment, binds
 * {@code @ConfigurationProperties} again and renews the beans of {@code @RefreshScope}. Thread-safe.
 */
public final class ConfigRefresher implements ApplicationListener<ApplicationReadyEvent>, AutoCloseable {
    private static final Log LOG = LogFactory.getLog(ConfigRefresher.class);

    private final Optional<ConfigCache> imported;
    private final ContextRefresher refresher;
    private final Duration delay;
    /** A refresh that fails may have loaded some imports without applying them. Used by the refreshing thread. */
    private boolean hasFailed;

    private final AtomicBoolean isScheduled = new AtomicBoolean();
    private final ScheduledThreadPoolExecutor thread =
            new ScheduledThreadPoolExecutor(1, ConfigRefresher::newThread, new ThreadPoolExecutor.DiscardPolicy());

    /**
     * Creates a refresher, which starts when the application is ready.
     *
     * @param imported empty if the application imports nothing
     * @param delay how long changes are batched
     */
    public ConfigRefresher(Optional<ConfigCache> imported, ContextRefresher refresher, Duration delay) {
        this.imported = imported;
        this.refresher = refresher;
        this.delay = delay;
    }

    private static Thread newThread(Runnable task) {
        Thread created = new Thread(task, "pharos-config");
        created.setDaemon(true);
        return created;
    }

    @Override
    public void onApplicationEvent(ApplicationReadyEvent event) {
        imported.ifPresent(cache -> {
            cache.onUpdate(() -> schedule(cache));
            // A key may have changed while the application started.
            schedule(cache);
        });
    }

    private void schedule(ConfigCache cache) {
        if (isScheduled.compareAndSet(false, true)) {
            Future<?> unused = thread.schedule(() -> refresh(cache), delay.toNanos(), TimeUnit.NANOSECONDS);
        }
    }

    private void refresh(ConfigCache cache) {
        isScheduled.set(false);
        try {
            if (hasFailed || cache.hasChanges()) {
                hasFailed = true;
                Set<String> changed = new TreeSet<>(refresher.refresh());
                hasFailed = false;
                LOG.info("Refreshed the configuration from Pharos. Changed: " + changed);
            }
        } catch (PharosStartupException malformed) {
            LOG.error(LogMessage.format(
                    "No change of the configuration is applied until this is corrected. %s", malformed.getMessage()));
        } catch (RuntimeException failure) {
            LOG.error(
                    "Some beans keep their old configuration until this value in Pharos is corrected: "
                            + failure.getMessage() + ": "
                            + NestedExceptionUtils.getMostSpecificCause(failure).getMessage(),
                    failure);
        }
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
