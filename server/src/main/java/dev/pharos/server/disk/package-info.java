/**
 * Raft's {@code Disk} with failpoints, so that tests and operators can make the log and the snapshots slow or fail.
 */
@NullMarked
package dev.pharos.server.disk;

import org.jspecify.annotations.NullMarked;
