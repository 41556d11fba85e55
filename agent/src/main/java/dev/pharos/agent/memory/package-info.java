/** The division of the agent's heap. */
@NullMarked
package dev.pharos.agent.memory;

import org.jspecify.annotations.NullMarked;
