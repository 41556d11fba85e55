package dev.pharos.server.process;

import dev.pharos.kvstore.operations.PeerReachability;
import dev.pharos.kvstore.quota.TenantQuotas;
import dev.pharos.server.cluster.peer.PeerClient;
import dev.pharos.server.config.resources.ComponentOptions;
import dev.pharos.server.config.resources.WorkerPools;
import dev.pharos.server.observation.usage.TrafficMeter;
import dev.pharos.server.security.Authenticator;
import dev.pharos.wire.internal.FairBudget;

/**
 * What the gRPC services of a member need beside its store: threads, memory, options, and access to the other members.
 */
public record ServiceContext(
        WorkerPools pools,
        ComponentOptions componentOptions,
        PeerReachability reachability,
        PeerClient peers,
        Authenticator authenticator,
        FairBudget callMemory,
        TenantQuotas quotas,
        TrafficMeter traffic) {}
