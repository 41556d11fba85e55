/**
 * Tests of the API contract, the behaviour that clients depend on. Each rule has a test whose name begins with the
 * number of the rule.
 *
 * <p>Outside the server: the tests use a server with a single member only through gRPC.
 *
 * <p>Threads: the test's own; responses on streams are recorded on gRPC's threads.
 */
@NullMarked
package dev.pharos.server.contract;

import org.jspecify.annotations.NullMarked;
