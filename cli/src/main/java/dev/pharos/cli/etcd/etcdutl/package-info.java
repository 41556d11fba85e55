/** The program {@code etcdutl}, which works on the files of stopped members. The module recovery does the work. */
@NullMarked
package dev.pharos.cli.etcd.etcdutl;

import org.jspecify.annotations.NullMarked;
