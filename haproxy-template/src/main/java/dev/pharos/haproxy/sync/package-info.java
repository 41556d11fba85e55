/**
 * {@code Synchronizer} updates HAProxy from the registry, one round at a time. {@code SyncLoop} decides when a round is
 * necessary.
 *
 * <pre>
 *   snapshot --&gt; render --&gt; unchanged? --yes--&gt; done
 *                              |no
 *                           validate --rejected--&gt; with a quarantine ----rejected--&gt; stored with the reason
 *                              |                           |
 *                              |  &lt;------------------------+
 *                           plan --reload too early--&gt; postponed
 *                              |
 *                           write files --&gt; update HAProxy --rejected--&gt; restore files
 *                              |
 *                           store generation
 * </pre>
 *
 * <p>Threads: the one that runs the {@code SyncLoop}; {@code SyncStatus} is thread-safe.
 */
@NullMarked
package dev.pharos.haproxy.sync;

import org.jspecify.annotations.NullMarked;
