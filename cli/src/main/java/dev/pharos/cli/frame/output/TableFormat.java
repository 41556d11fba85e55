package dev.pharos.cli.frame.output;

import dev.pharos.cli.frame.output.ResponseFormat.EndpointHealthResult;
import dev.pharos.cli.frame.output.ResponseFormat.EndpointResponse;
import dev.pharos.wire.proto.etcdserverpb.HashKVResponse;
import dev.pharos.wire.proto.etcdserverpb.MemberListResponse;
import dev.pharos.wire.proto.etcdserverpb.StatusResponse;
import java.util.List;

/** {@code --write-out=table}: only for lists of members and endpoints. */
final class TableFormat implements ResponseFormat {
    private final OutputBuffer buffer;

    TableFormat(OutputBuffer buffer) {
        this.buffer = buffer;
    }

    @Override
    public String name() {
        return "table";
    }

    private void printTable(List<String> head, List<List<String>> rows) {
        buffer.print(BoxTable.of(head, rows));
    }

    @Override
    public void members(MemberListResponse response) {
        printTable(
                TableRows.MEMBER_HEAD,
                response.getMembersList().stream().map(TableRows::member).toList());
    }

    @Override
    public void health(List<EndpointHealthResult> endpoints) {
        printTable(
                TableRows.HEALTH_HEAD, endpoints.stream().map(TableRows::health).toList());
    }

    @Override
    public void statuses(List<EndpointResponse<StatusResponse>> endpoints) {
        printTable(
                TableRows.STATUS_HEAD, endpoints.stream().map(TableRows::status).toList());
    }

    @Override
    public void hashes(List<EndpointResponse<HashKVResponse>> endpoints) {
        printTable(TableRows.HASH_HEAD, endpoints.stream().map(TableRows::hash).toList());
    }
}
