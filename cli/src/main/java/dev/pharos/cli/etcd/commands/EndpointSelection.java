package dev.pharos.cli.etcd.commands;

import dev.pharos.cli.frame.Flag;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.client.Client;
import dev.pharos.client.model.Endpoint;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.text.ByteText;
import dev.pharos.wire.proto.etcdserverpb.MemberListRequest;
import dev.pharos.wire.proto.etcdserverpb.MemberListResponse;
import java.util.List;

/** The endpoints that a command calls one after the other. */
final class EndpointSelection {
    static final Flag CLUSTER_FLAG = Flag.bool("cluster", "use all endpoints from the cluster member list");

    private EndpointSelection() {}

    /** The configured endpoints, or with {@code --cluster} the client URLs of all members. */
    static List<String> endpoints(RunningCommand command) throws InterruptedException {
        if (!command.arguments().isTrue("cluster")) {
            return command.endpoints();
        }
        MemberListRequest request =
                MemberListRequest.newBuilder().setLinearizable(true).build();
        MemberListResponse response =
                command.await(command.client().rpc().cluster().list(request, command.timeout()));
        return response.getMembersList().stream()
                .flatMap(member -> member.getClientURLsList().asByteStringList().stream())
                .map(ByteText::of)
                .toList();
    }

    /** A client for a single endpoint. It is closed with the client of the command at the latest. */
    static Client clientFor(RunningCommand command, String endpoint) throws InterruptedException {
        try {
            return command.client().forEndpoint(Endpoint.parse(endpoint));
        } catch (IllegalArgumentException unusable) {
            throw ExitException.badArguments(String.valueOf(unusable.getMessage()));
        }
    }
}
