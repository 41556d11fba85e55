/**
 * {@link ResumingWatchStream}, which multiplexes watches on one stream and resumes them
 * on the next; and {@link WatchQueue}, a blocking queue for tools.
 *
 * <pre>
 *   waiting --create request--&gt; unconfirmed --created--&gt; live --canceled, compacted, rejected--&gt; ended
 *     ^                              |                     |
 *     +---- stream broke: resume after the last revision --+
 * </pre>
 *
 * <p>Threads: the event loop owns the state and delivers the notifications.
 */
@NullMarked
package dev.pharos.client.internal.watch;

import org.jspecify.annotations.NullMarked;
