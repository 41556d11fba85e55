/**
 * Named places where a test can make the server stop, wait or fail. {@link dev.pharos.kvstore.failpoint.Failpoint}
 * lists them. {@link dev.pharos.kvstore.failpoint.FailpointEnvironment} and {@link
 * dev.pharos.kvstore.failpoint.FailpointEndpoint} enable them with gofail's variables, terms and HTTP requests, so that
 * fault injection tools for etcd work here.
 *
 * <p>The server only opens the two entry points if the environment variables are set.
 *
 * <p>Threads: any. Failpoints belong to the process: servers in the same JVM share them.
 */
@NullMarked
package dev.pharos.kvstore.failpoint;

import org.jspecify.annotations.NullMarked;
