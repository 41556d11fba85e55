/**
 * <b>What lives here.</b> {@link dev.pharos.haproxy.runtime.RunningHaproxy} applies a changed configuration to a
 * running HAProxy, with commands if they are sufficient, otherwise with a reload, and verifies the result.
 *
 * <pre>
 *   only servers differ --commands--&gt; accepted and verified? --yes--&gt; done
 *                                        |no
 *   anything else differs ----------&gt; one reload --&gt; done, or an error
 * </pre>
 *
 * <p><b>Where it stands.</b> Above {@code config}, {@code control} and {@code reload}; below {@code sync}, which writes
 * the files.
 *
 * <p><b>Thread.</b> Any; updates run one after the other. A background thread deletes removed servers when their last
 * sessions have ended.
 *
 * <p><b>May use.</b> {@code config}, {@code runtime.control}, {@code runtime.reload}, {@code wire.retry}.
 */
@NullMarked
package dev.pharos.haproxy.runtime;

import org.jspecify.annotations.NullMarked;
