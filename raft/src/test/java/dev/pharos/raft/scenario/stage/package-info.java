/**
 * The objects that a scenario controls: members, each with a core, a disk, pending writes and a state machine, and the
 * network between them, which delivers messages on command. The package also formats their state as text.
 *
 * <p>A member follows the rules of the node: writes complete in order, messages that wait for a write are sent after
 * it, a snapshot is restored before later entries are applied, and the core gets a new membership before the index of
 * its entry.
 *
 * <p>Threads: that of the test. Nothing happens without a command.
 */
package dev.pharos.raft.scenario.stage;
