/**
 * Commands for the membership of a cluster.
 */
@NullMarked
package dev.pharos.cli.etcdctl.member;

import org.jspecify.annotations.NullMarked;
