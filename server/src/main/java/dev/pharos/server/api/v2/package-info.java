/**
 * etcd's v2 API under {@code /v2/}: {@link V2Api} routes to one handler each for keys, members,
 * statistics and users.
 *
 * <p>It doesn't pass through gRPC, so it authorizes and audits its requests itself.
 *
 * <p>Threads: the event loop of a connection owns its request. Directories are read on the threads for long reads, and
 * users and roles are changed on the thread {@code v2-auth}.
 */
@NullMarked
package dev.pharos.server.api.v2;

import org.jspecify.annotations.NullMarked;
