/** The results of {@code etcdutl} and their formats, {@link dev.pharos.cli.etcdutl.output.EtcdutlFormat}. */
@NullMarked
package dev.pharos.cli.etcdutl.output;

import org.jspecify.annotations.NullMarked;
