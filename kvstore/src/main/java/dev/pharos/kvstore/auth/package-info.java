/**
 * Users, roles and their permissions: the replicated {@link AuthStore}, and the {@link Authorizer} that checks requests
 * against it.
 *
 * <p>The server handles tokens and certificates, and passes a {@link Caller}.
 *
 * <p>Threads: the apply thread changes the store. Any thread reads its immutable states.
 */
@NullMarked
package dev.pharos.kvstore.auth;

import org.jspecify.annotations.NullMarked;
