/** Makes draining instances wait for the clients of the agent. */
@NullMarked
package dev.pharos.agent.drain;

import org.jspecify.annotations.NullMarked;
