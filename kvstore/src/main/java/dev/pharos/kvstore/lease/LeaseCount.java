package dev.pharos.kvstore.lease;

import dev.pharos.wire.internal.Tenant;

/** The leases that a tenant has asked for, and how many of them have no keys. */
public record LeaseCount(Tenant owner, int leases, int withoutKeys) {}
