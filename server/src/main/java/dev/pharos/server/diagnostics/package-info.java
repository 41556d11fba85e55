/**
 * A member's view of the health and the load of its cluster: the problems that {@code pharos doctor}
 * reports and their causes, the usage by each client, and the time of each revision. The console only renders it.
 *
 * <p>Threads: {@code cluster-monitor} takes the samples, and the apply thread reports deletions. The results can be
 * read on any thread.
 */
@NullMarked
package dev.pharos.server.diagnostics;

import org.jspecify.annotations.NullMarked;
