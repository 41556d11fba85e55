/**
 * Authentication: passwords, the throttling of guesses, simple tokens, JSON web tokens, and users from certificates.
 * Start at {@link Authenticator}.
 *
 * <p>Threads: thread-safe. Passwords are hashed on the threads {@code password-hash}; the thread {@code jwt} signs
 * tokens and reloads their keys.
 */
@NullMarked
package dev.pharos.server.security;

import org.jspecify.annotations.NullMarked;
