package dev.pharos.server.api.discovery;

import dev.pharos.kvstore.auth.Caller;
import dev.pharos.kvstore.auth.Principal;
import dev.pharos.kvstore.auth.Principal.Origin;
import dev.pharos.kvstore.operations.MemberContext;
import dev.pharos.kvstore.quota.TenantQuotas;
import dev.pharos.wire.internal.Rpc;
import dev.pharos.wire.internal.Tenant;

/** Decides in whose name a member writes for its clients, so that their permissions and quotas apply. */
record DelegatedPrincipals(MemberContext member, TenantQuotas quotas) {
    /** Without authentication, the clients that have no quota share their writes. */
    static final Tenant UNLIMITED_ADDRESSES = new Tenant(Tenant.Kind.ADDRESS, "consumers");

    Tenant payerFor(Tenant tenant) {
        return tenant.kind() == Tenant.Kind.ADDRESS && !quotas.limits(tenant) ? UNLIMITED_ADDRESSES : tenant;
    }

    /** One write serves many connections, so the audit log names only their tenant. */
    Principal principalOf(Tenant payer, Rpc rpc) {
        Caller caller = payer.kind() == Tenant.Kind.USER ? callerFor(payer.name()) : Caller.ANONYMOUS;
        boolean isAddress = payer.kind() == Tenant.Kind.ADDRESS && !payer.equals(UNLIMITED_ADDRESSES);
        return new Principal(caller, payer, new Origin(rpc.fullName(), isAddress ? payer.name() : "", ""));
    }

    /** When a user of an application is retired, its successor finishes its writes. */
    private Caller callerFor(String user) {
        String owner = member.auth().ownerName(user);
        return state -> Caller.named(
                        state.findUser(user).isPresent()
                                ? user
                                : state.userNames().stream()
                                        .filter(other -> state.ownerName(other).equals(owner))
                                        .findFirst()
                                        .orElse(user))
                .identify(state);
    }
}
