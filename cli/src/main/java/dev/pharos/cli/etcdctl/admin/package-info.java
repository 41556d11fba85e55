/** The commands for members, alarms, backups and the other maintenance of a cluster. */
@NullMarked
package dev.pharos.cli.etcdctl.admin;

import org.jspecify.annotations.NullMarked;
