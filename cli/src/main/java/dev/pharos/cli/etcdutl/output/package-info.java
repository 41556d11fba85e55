/**
 * <b>What lives here.</b> The results of {@code etcdutl} and their formats,
 * {@link dev.pharos.cli.etcdutl.output.EtcdutlFormat}.
 *
 * <p><b>Where it stands.</b> Below {@code etcdutl.datadir}, which creates the results, and the commands, which print
 * them.
 *
 * <p><b>Thread.</b> Any.
 *
 * <p><b>May use.</b> {@code output} for tables, {@code json}, {@code runtime} for errors, {@code text}, the hashes of
 * {@code kvstore}.
 */
@NullMarked
package dev.pharos.cli.etcdutl.output;

import org.jspecify.annotations.NullMarked;
