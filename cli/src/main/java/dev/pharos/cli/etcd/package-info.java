/**
 * The program {@code etcdctl}: its commands by name, help pages, and the way from arguments to an exit code. With
 * {@code ETCDCTL_API=2}, the package {@code v2} gets the arguments instead.
 *
 * <pre>
 *   arguments --CommandFinder--&gt; command --ArgumentParser--&gt; ParsedArguments --Command.run--&gt; exit code
 *                   |                             |                                |
 *            unknown command            usage error: help page        ExitException: one line on stderr
 * </pre>
 */
@NullMarked
package dev.pharos.cli.etcd;

import org.jspecify.annotations.NullMarked;
