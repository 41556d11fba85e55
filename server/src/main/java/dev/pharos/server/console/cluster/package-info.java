/**
 * <b>What lives here.</b> What the console knows beyond the store: the reports of all members and their problems
 * ({@link dev.pharos.server.console.cluster.ClusterMonitor}), the time of each revision, and why keys were deleted.
 *
 * <p><b>Where it stands.</b> Below the console's pages. It only observes: nothing here changes the cluster.
 *
 * <p><b>Thread.</b> {@code console-monitor} takes the samples, and the apply thread reports deletions. The results can
 * be read on any thread.
 *
 * <p><b>May use.</b>  {@code metrics}, {@code tls}, {@code peer.client}, {@code http.exchange}.
 */
@NullMarked
package dev.pharos.server.console.cluster;

import org.jspecify.annotations.NullMarked;
