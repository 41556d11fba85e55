/**
 * Tests of {@code etcdutl} as a whole: its output, compared with transcripts and the original tool, and its data
 * directories and snapshots, with members of Pharos and etcd.
 */
@NullMarked
package dev.pharos.cli.etcd.etcdutl;

import org.jspecify.annotations.NullMarked;
