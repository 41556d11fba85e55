/**
 * What the console knows beyond the store: the reports of all members and their problems ({@link
 * dev.pharos.server.api.console.cluster.ClusterMonitor}), the time of each revision, and why keys were deleted.
 *
 * <p>Threads: {@code console-monitor} takes the samples, and the apply thread reports deletions. The results can be
 * read on any thread.
 */
@NullMarked
package dev.pharos.server.api.console.cluster;

import org.jspecify.annotations.NullMarked;
