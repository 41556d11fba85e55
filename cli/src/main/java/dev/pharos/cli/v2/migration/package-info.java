/**
 * The v3 command {@code migrate-v2}, which copies the v2 tree into v3 keys.
 *
 * <pre>
 *   listing ------------------------------&gt; TreeMigration --&gt; MigrationTarget --transactions--&gt; v3 keys
 *   watches --&gt; MigrationWatches (queue) -------^
 * </pre>
 *
 * <p>Threads: the thread that runs the command, and one more for each watch.
 */
@NullMarked
package dev.pharos.cli.v2.migration;

import org.jspecify.annotations.NullMarked;
