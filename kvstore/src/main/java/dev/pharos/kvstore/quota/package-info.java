/**
 * The quotas of users, addresses and prefixes. They are checked before a request is proposed, so they never make
 * members diverge. Start at {@link TenantQuotas}.
 */
@NullMarked
package dev.pharos.kvstore.quota;

import org.jspecify.annotations.NullMarked;
