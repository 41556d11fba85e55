/**
 * Histories of concurrent operations: the requests of clients and the responses, in order. {@link
 * dev.pharos.testkit.history.RecordedOperation} is one request, {@link dev.pharos.testkit.history.OperationHistory}
 * contains many of them, and {@link dev.pharos.testkit.history.HistoryRecorder} records them while a test runs.
 *
 * <p>Threads: a recorder belongs to the one thread that invokes operations through it. In a test with a thread per
 * client, each has its own recorder, and the test merges the histories. Operations and histories are immutable.
 */
@NullMarked
package dev.pharos.testkit.history;

import org.jspecify.annotations.NullMarked;
