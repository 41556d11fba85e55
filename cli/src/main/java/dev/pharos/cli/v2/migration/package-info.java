/**
 * <b>What lives here.</b> The v3 command {@code migrate-v2}, which copies the v2 tree into v3 keys.
 *
 * <pre>
 *   listing ------------------------------&gt; TreeMigration --&gt; MigrationTarget --transactions--&gt; v3 keys
 *   watches --&gt; MigrationWatches (queue) -------^
 * </pre>
 *
 * <p><b>Where it stands.</b> Beside the other commands of {@code etcdctl}, above {@code v2.client}.
 *
 * <p><b>Thread.</b> The thread that runs the command, and one more for each watch.
 *
 * <p><b>May use.</b> {@code v2.client}, {@code key} for key ranges, {@code runtime}, {@code arguments}, {@code output},
 * {@code text}, the client, {@code wire}.
 */
@NullMarked
package dev.pharos.cli.v2.migration;

import org.jspecify.annotations.NullMarked;
