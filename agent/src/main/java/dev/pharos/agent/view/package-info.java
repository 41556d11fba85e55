/**
 * Local copies of the followed prefixes, and the reads that they answer.
 *
 * <p>Threads: the event loop of the endpoint owns everything.
 */
@NullMarked
package dev.pharos.agent.view;

import org.jspecify.annotations.NullMarked;
