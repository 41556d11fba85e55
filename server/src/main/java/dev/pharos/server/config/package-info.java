/**
 * The server's configuration: reads arguments, environment variables and a configuration file with etcd's syntax,
 * defaults, checks and error messages, and creates an immutable {@link ServerOptions}. {@link ConfigReader} is the
 * entry point.
 *
 * <pre>
 *  arguments ---> CommandLineReader --+
 *  variables ---> EnvironmentReader --+--> OptionValues (text per flag) --> OptionValidator --> ServerOptionsFactory
 *  YAML file ---> ConfigFileReader ---+         FlagTable lists the flags                             |
 *                                                                                              ServerOptions
 * </pre>
 *
 * <p>The server's main class uses the reader; the configured parts use the options.
 *
 * <p>Threads: the thread that starts the server reads the configuration; the result is immutable.
 */
@NullMarked
package dev.pharos.server.config;

import org.jspecify.annotations.NullMarked;
