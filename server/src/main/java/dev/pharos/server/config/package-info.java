/**
 * The server's configuration: reads arguments, environment variables and a configuration file with etcd's syntax,
 * defaults, checks and error messages, and creates an immutable {@link ServerOptions}. {@link ConfigReader} is the
 * entry point.
 */
@NullMarked
package dev.pharos.server.config;

import org.jspecify.annotations.NullMarked;
