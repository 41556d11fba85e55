/**
 * Links, which copy the exported services and the configuration of another site into this one.
 *
 * <p>An {@link ImportLink} copies one prefix. While it leads its election, one thread owns all other objects of this
 * package, and runs one {@code LinkSession} after the other:
 *
 * <pre>
 *   checkpoint is in the source's history --&gt; follow the changes --failure or reconnect--&gt; next session
 *   otherwise --&gt; compare the states ----------^
 * </pre>
 */
@NullMarked
package dev.pharos.agent.sites;

import org.jspecify.annotations.NullMarked;
