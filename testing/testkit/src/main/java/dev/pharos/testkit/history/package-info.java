/**
 * Histories of concurrent operations: the requests of clients and the responses, in order. {@link RecordedOperation} is
 * one request, {@link OperationHistory} contains many of them, and {@link HistoryRecorder} records them while a test
 * runs.
 *
 * <p>Threads: a recorder belongs to the one thread that invokes operations through it. In a test with a thread per
 * client, each has its own recorder, and the test merges the histories. Operations and histories are immutable.
 */
@NullMarked
package dev.pharos.testkit.history;

import org.jspecify.annotations.NullMarked;
