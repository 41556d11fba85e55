/**
 * {@link ResumingWatchStream} multiplexes watches on one stream and resumes them on the next. {@link WatchQueue} makes
 * it a blocking queue for tools.
 */
@NullMarked
package dev.pharos.client.internal.watch;

import org.jspecify.annotations.NullMarked;
