/**
 * A parser for HAProxy's configuration, and the difference between two configurations: {@link HaproxyConfig} has the
 * sections, lines and servers, {@link ConfigDiff} the changes.
 */
@NullMarked
package dev.pharos.haproxy.config;

import org.jspecify.annotations.NullMarked;
