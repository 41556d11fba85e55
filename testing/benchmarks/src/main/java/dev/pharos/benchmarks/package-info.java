/**
 * <b>What lives here.</b> JMH benchmarks of the other modules.
 *
 * <p><b>Where it stands.</b> At the top: it may use everything, and nothing uses it. {@code docs/reference/performance.md}
 * contains the results and explains what limits them.
 *
 * <p><b>Thread.</b> The threads of JMH.
 *
 * <p><b>May use.</b> Everything.
 */
@NullMarked
package dev.pharos.benchmarks;

import org.jspecify.annotations.NullMarked;
