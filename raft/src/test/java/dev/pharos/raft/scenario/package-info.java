/**
 * Scenarios: golden files with the transcripts of several cores, which are controlled step by step. A scenario file has
 * a paragraph that explains it, and blocks with commands, a line {@code ----} and the output.
 *
 * <pre>
 *   file --> ScenarioFile --> Scenario --> command.* --> stage.Stage --> Transcript
 *                 |             runs it      one method     the members        |
 *                 |                          per command    and the network    |
 *                 +------------- compared block by block, or rewritten --------+
 * </pre>
 *
 * <p>Scenarios show known cases step by step, while the {@code simulation} finds unknown ones with random inputs.
 *
 * <p>Threads: that of the test. There is no clock: ticks are commands, and the scenario sets the election timeouts.
 */
package dev.pharos.raft.scenario;
