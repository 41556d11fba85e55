/** The program {@code etcdctl}: its commands by name and its help pages. {@link Etcdctl} explains the design. */
@NullMarked
package dev.pharos.cli.etcd;

import org.jspecify.annotations.NullMarked;
