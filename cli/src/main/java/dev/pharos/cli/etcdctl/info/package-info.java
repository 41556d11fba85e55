/**
 * Commands about the program itself: {@code version} and {@code completion}.
 */
@NullMarked
package dev.pharos.cli.etcdctl.info;

import org.jspecify.annotations.NullMarked;
