/**
 * A parser for HAProxy's configuration, and the difference between two configurations: {@link
 * dev.pharos.haproxy.config.HaproxyConfig} has the sections, lines and servers, {@link
 * dev.pharos.haproxy.config.ConfigDiff} the changes.
 */
@NullMarked
package dev.pharos.haproxy.config;

import org.jspecify.annotations.NullMarked;
