package dev.pharos.server.process;

import dev.pharos.kvstore.operations.LeaderClient;
import dev.pharos.kvstore.operations.PeerReachability;
import dev.pharos.server.config.resources.ComponentOptions;
import dev.pharos.server.config.resources.WorkerPools;
import dev.pharos.server.security.Authenticator;
import dev.pharos.wire.internal.budget.FairBudget;

/**
 * What the gRPC services of a member need beside its store: threads, memory, options, and access to the other members.
 */
public record ServiceContext(
        WorkerPools pools,
        ComponentOptions componentOptions,
        PeerReachability reachability,
        LeaderClient leaderClient,
        Authenticator authenticator,
        FairBudget callMemory) {}
