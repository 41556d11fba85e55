/**
 * <b>What lives here.</b> The program {@code etcdutl}, which works on the files of stopped members.
 *
 * <pre>
 *   arguments --EtcdutlMain--&gt; command --&gt; datadir   reads and writes files
 *                                 |
 *                                 +-----&gt; output    formats the result
 *                                 +-----&gt; console   log, progress and errors
 * </pre>
 *
 * <p><b>Where it stands.</b> On top of its packages; bottom-up: {@code console}, {@code output}, {@code datadir},
 * {@code command}.
 *
 * <p><b>Thread.</b> The main thread.
 *
 * <p><b>May use.</b> Its packages, {@code arguments}, {@code output}, {@code runtime}.
 */
@NullMarked
package dev.pharos.cli.etcdutl;

import org.jspecify.annotations.NullMarked;
