/**
 * The choice of the member that gets the calls. {@link ActiveEndpoint} keeps one active
 * member, replaces it when it stops serving and returns to the preferred one later.
 *
 * <pre>
 *   none --first connection--&gt; active --late, rejected, broken--&gt; search --first healthy member--&gt; active
 *                                ^                                                                   |
 *                                +----- after the failback interval, if another one is preferred ----+
 * </pre>
 *
 * <p>It knows neither gRPC nor messages: {@code MemberConnection} is the interface that {@code channel} implements.
 *
 * <p>Threads: any thread may ask for a member; everything else runs on the event loop.
 */
@NullMarked
package dev.pharos.client.internal.failover;

import org.jspecify.annotations.NullMarked;
