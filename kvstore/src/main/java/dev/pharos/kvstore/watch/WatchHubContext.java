package dev.pharos.kvstore.watch;

import dev.pharos.kvstore.watch.protocol.WatchMetricsListener;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/**
 * The environment of a watch hub: clock, random source and callbacks.
 *
 * @param nanoClock like {@link System#nanoTime}; only used for progress notifications
 * @param random only used on the hub's thread
 * @param onFailure called when the hub stops because of a bug or an unreadable history. The hub ends its streams
 *     itself.
 * @param awaitWritten waits until the threads of the connections have handled what the sinks were given
 */
public record WatchHubContext(
        LongSupplier nanoClock,
        RandomGenerator random,
        WatchMetricsListener metrics,
        Consumer<Throwable> onFailure,
        Runnable awaitWritten) {

    public static WatchHubContext of(
            WatchMetricsListener metrics, Consumer<Throwable> onFailure, Runnable awaitWritten) {
        return new WatchHubContext(System::nanoTime, new SplittableRandom(), metrics, onFailure, awaitWritten);
    }
}
