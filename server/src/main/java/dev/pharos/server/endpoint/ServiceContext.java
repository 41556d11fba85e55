package dev.pharos.server.endpoint;

import dev.pharos.kvstore.operations.LeaderClient;
import dev.pharos.kvstore.operations.PeerReachability;
import dev.pharos.server.auth.Authenticator;
import dev.pharos.server.resources.ComponentOptions;
import dev.pharos.server.resources.WorkerPools;
import dev.pharos.wire.budget.FairBudget;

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
