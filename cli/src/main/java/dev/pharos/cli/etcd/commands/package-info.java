/** The commands of {@code etcdctl} for the v3 API. */
@NullMarked
package dev.pharos.cli.etcd.commands;

import org.jspecify.annotations.NullMarked;
