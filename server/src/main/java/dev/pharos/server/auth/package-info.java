/**
 * <b>What lives here.</b> Authentication: passwords, the throttling of guesses, simple tokens, JSON web tokens, and
 * users from certificates. Start at {@link dev.pharos.server.auth.Authenticator}.
 *
 * <p><b>Where it stands.</b> Between the gRPC services and the replicated users and roles of {@code kvstore.auth}.
 * Nothing here is replicated or stored.
 *
 * <p><b>Thread.</b> Thread-safe. Passwords are hashed on the threads {@code password-hash}; the thread {@code jwt}
 * signs tokens and reloads their keys.
 *
 * <p><b>May use.</b> {@code config}, {@code logging}, {@code tls}, {@code http.exchange}, {@code http.gateway},
 * Caffeine, Gson and Bouncy Castle.
 */
@NullMarked
package dev.pharos.server.auth;

import org.jspecify.annotations.NullMarked;
