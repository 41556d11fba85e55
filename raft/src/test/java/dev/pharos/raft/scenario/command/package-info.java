/**
 * The commands of the scenario language, one method each. There is one class for each subject: the group, the inputs of
 * the core, the work of the node's threads, the network, and printing state.
 *
 * <p>A scenario finds them by name in {@link Commands}.
 *
 * <p>Threads: that of the test. Commands have no state.
 */
package dev.pharos.raft.scenario.command;
