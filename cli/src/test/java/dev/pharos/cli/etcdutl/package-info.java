/**
 * <b>What lives here.</b> Tests of {@code etcdutl} as a whole: its output, compared with transcripts and the original
 * tool, and its data directories and snapshots, with members of Pharos and etcd.
 *
 * <p><b>Where it stands.</b> On top of the tool and of the server.
 *
 * <p><b>Thread.</b> The test's.
 *
 * <p><b>May use.</b> The tool, the servers of {@code kvstore}, {@code wire}.
 */
@NullMarked
package dev.pharos.cli.etcdutl;

import org.jspecify.annotations.NullMarked;
