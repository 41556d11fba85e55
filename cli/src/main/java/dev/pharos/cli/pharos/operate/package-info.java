/**
 * The commands for on-call operators: {@code pharos doctor} finds problems, {@code pharos top} shows the load, and
 * {@code pharos quota} limits it. Members do the work; the commands print the data of console pages.
 */
@NullMarked
package dev.pharos.cli.pharos.operate;

import org.jspecify.annotations.NullMarked;
