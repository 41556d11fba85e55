/**
 * {@link RunningHaproxy} applies a changed configuration to a running HAProxy, with commands if they are sufficient,
 * otherwise with a reload, and verifies the result.
 *
 * <pre>
 *   only servers differ --commands--&gt; accepted and verified? --yes--&gt; done
 *                                        |no
 *   anything else differs ----------&gt; one reload --&gt; done, or an error
 * </pre>
 *
 * <p>Threads: any; updates run one after the other. A background thread deletes removed servers when their last
 * sessions have ended.
 */
@NullMarked
package dev.pharos.haproxy.runtime;

import org.jspecify.annotations.NullMarked;
