/**
 * Ways to make HAProxy reload its configuration and to find out whether it succeeded, and the file that tells the new
 * process which servers are dead.
 *
 * <p>Threads: the caller's, which is blocked until the reload has finished. One reload at a time.
 */
@NullMarked
package dev.pharos.haproxy.runtime.reload;

import org.jspecify.annotations.NullMarked;
