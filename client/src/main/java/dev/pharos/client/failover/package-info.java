/**
 * <b>What lives here.</b> The choice of the member that gets the calls.
 * {@link dev.pharos.client.failover.ActiveEndpoint} keeps one active member, replaces it when it stops serving and
 * returns to the preferred one later.
 *
 * <pre>
 *   none --first connection--&gt; active --late, rejected, broken--&gt; search --first healthy member--&gt; active
 *                                ^                                                                   |
 *                                +----- after the failback interval, if another one is preferred ----+
 * </pre>
 *
 * <p><b>Where it stands.</b> Above {@code model}. It knows neither gRPC nor messages: {@code MemberConnection} is the
 * interface that {@code channel} implements.
 *
 * <p><b>Thread.</b> Any thread may ask for a member; everything else runs on the event loop.
 *
 * <p><b>May use.</b> {@code model}, {@code wire.retry}.
 */
@NullMarked
package dev.pharos.client.failover;

import org.jspecify.annotations.NullMarked;
