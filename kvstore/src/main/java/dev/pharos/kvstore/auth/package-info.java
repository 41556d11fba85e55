/**
 * <b>What lives here.</b> Users, roles and their permissions: the replicated {@link dev.pharos.kvstore.auth.AuthStore},
 * and the {@link dev.pharos.kvstore.auth.Authorizer} that checks requests against it.
 *
 * <p><b>Where it stands.</b> Below {@code apply}, which changes the store and checks every command. Tokens and
 * certificates are the business of the server, which passes a {@link dev.pharos.kvstore.auth.Caller}.
 *
 * <p><b>Thread.</b> The apply thread changes the store. Any thread reads its immutable states.
 *
 * <p><b>May use.</b> {@code model}, {@code lease}, {@code validation} and a bcrypt library.
 */
@NullMarked
package dev.pharos.kvstore.auth;

import org.jspecify.annotations.NullMarked;
