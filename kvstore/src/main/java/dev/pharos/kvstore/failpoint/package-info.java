/**
 * <b>What lives here.</b> Named places where a test can make the server stop, wait or fail.
 * {@link dev.pharos.kvstore.failpoint.Failpoint} lists them. {@link dev.pharos.kvstore.failpoint.FailpointEnvironment}
 * and {@link dev.pharos.kvstore.failpoint.FailpointEndpoint} enable them with gofail's variables, terms and HTTP
 * requests, so that fault injection tools for etcd work here.
 *
 * <p><b>Where it stands.</b> At the very bottom; every other package may use failpoints. The server only opens the two
 * entry points if the environment variables are set.
 *
 * <p><b>Thread.</b> Any. Failpoints belong to the process: servers in the same JVM share them.
 *
 * <p><b>May use.</b> {@code java.lang}, {@code java.util}, {@code java.io}, {@code java.net},
 * {@code com.sun.net.httpserver}, {@code wire.text}.
 */
@NullMarked
package dev.pharos.kvstore.failpoint;

import org.jspecify.annotations.NullMarked;
