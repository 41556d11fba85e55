package dev.pharos.haproxy.runtime;

import java.time.Duration;

/**
 * Options for {@link RunningHaproxy}. Immutable.
 *
 * @param worker the process that receives commands
 * @param reloader how HAProxy is told to reload
 * @param drainTime how long the sessions of a removed server may continue before they are closed
 * @param updates whether servers are added and removed without a reload
 */
public record RunningHaproxyOptions(
        HaproxyWorker worker, Reloader reloader, Duration drainTime, ServerUpdates updates) {
    private static final Duration DRAIN_TIME = Duration.ofSeconds(30);

    /** Whether servers are added and deleted at runtime. */
    public enum ServerUpdates {
        /** Yes, if HAProxy supports it, as versions from 2.6 on do. */
        DYNAMIC,
        /** Never. Existing servers still get new addresses, weights and states, so that spare slots can be filled. */
        STATIC
    }

    /**
     * Returns options for a HAProxy in master-worker mode. Its master socket, the value of {@code -S}, is used for
     * commands and reloads.
     */
    public static RunningHaproxyOptions master(String address) {
        ControlSocket master = ControlSocket.ofMaster(address);
        return of(HaproxyWorker.behind(master), Reloader.throughMaster(master));
    }

    /**
     * Returns options for commands through a {@code stats socket} with {@code level admin}, and another way to reload.
     */
    public static RunningHaproxyOptions stats(String address, Reloader reloader) {
        return of(HaproxyWorker.at(ControlSocket.ofWorker(address)), reloader);
    }

    private static RunningHaproxyOptions of(HaproxyWorker worker, Reloader reloader) {
        return new RunningHaproxyOptions(worker, reloader, DRAIN_TIME, ServerUpdates.DYNAMIC);
    }

    public RunningHaproxyOptions withDrainTime(Duration other) {
        return new RunningHaproxyOptions(worker, reloader, other, updates);
    }

    public RunningHaproxyOptions withServers(ServerUpdates other) {
        return new RunningHaproxyOptions(worker, reloader, drainTime, other);
    }
}
