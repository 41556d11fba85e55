/**
 * The program {@code etcdutl}, which works on the files of stopped members.
 *
 * <pre>
 *   arguments --EtcdutlMain--&gt; command --&gt; datadir   reads and writes files
 *                                 |
 *                                 +-----&gt; output    formats the result
 *                                 +-----&gt; console   log, progress and errors
 * </pre>
 */
@NullMarked
package dev.pharos.cli.etcdutl;

import org.jspecify.annotations.NullMarked;
