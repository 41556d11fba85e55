package dev.pharos.cli.frame.output;

import com.google.protobuf.ByteString;
import dev.pharos.cli.frame.output.ResponseFormat.EndpointHealthResult;
import dev.pharos.cli.frame.output.ResponseFormat.EndpointResponse;
import dev.pharos.runtime.text.ByteText;
import dev.pharos.runtime.text.ByteTextDuration;
import dev.pharos.runtime.text.EtcdNumberFormat;
import dev.pharos.wire.proto.etcdserverpb.HashKVResponse;
import dev.pharos.wire.proto.etcdserverpb.Member;
import dev.pharos.wire.proto.etcdserverpb.MemberListResponse;
import dev.pharos.wire.proto.etcdserverpb.StatusResponse;
import java.util.List;
import java.util.function.Function;

/** {@code --write-out=table}: only for lists of members and endpoints. The simple format prints the same rows. */
final class TableFormat extends ResponseFormat {

    private static final List<String> MEMBER_HEAD =
            List.of("ID", "STATUS", "NAME", "PEER ADDRS", "CLIENT ADDRS", "IS LEARNER");
    private static final List<String> HEALTH_HEAD = List.of("ENDPOINT", "HEALTH", "TOOK", "ERROR");
    private static final List<String> HASH_HEAD = List.of("ENDPOINT", "HASH", "HASH REVISION");
    private static final List<String> STATUS_HEAD = List.of(
            "ENDPOINT",
            "ID",
            "VERSION",
            "STORAGE VERSION",
            "DB SIZE",
            "IN USE",
            "PERCENTAGE NOT IN USE",
            "QUOTA",
            "IS LEADER",
            "IS LEARNER",
            "RAFT TERM",
            "RAFT INDEX",
            "RAFT APPLIED INDEX",
            "ERRORS",
            "DOWNGRADE TARGET VERSION",
            "DOWNGRADE ENABLED");

    TableFormat(OutputBuffer buffer) {
        super("table", buffer);
    }

    private <T> void printTable(List<String> head, List<T> items, Function<T, List<String>> row) {
        buffer.print(BoxTable.of(head, items.stream().map(row).toList()));
    }

    @Override
    public void members(MemberListResponse response) {
        printTable(MEMBER_HEAD, response.getMembersList(), TableFormat::memberRow);
    }

    @Override
    public void health(List<EndpointHealthResult> endpoints) {
        printTable(HEALTH_HEAD, endpoints, TableFormat::healthRow);
    }

    @Override
    public void statuses(List<EndpointResponse<StatusResponse>> endpoints) {
        printTable(STATUS_HEAD, endpoints, TableFormat::statusRow);
    }

    @Override
    public void hashes(List<EndpointResponse<HashKVResponse>> endpoints) {
        printTable(HASH_HEAD, endpoints, TableFormat::hashRow);
    }

    static List<String> memberRow(Member member) {
        return List.of(
                EtcdNumberFormat.hex(member.getID()),
                member.getName().isEmpty() ? "unstarted" : "started",
                ByteText.of(member.getNameBytes()),
                joined(member.getPeerURLsList().asByteStringList(), ","),
                joined(member.getClientURLsList().asByteStringList(), ","),
                Boolean.toString(member.getIsLearner()));
    }

    private static List<String> healthRow(EndpointHealthResult health) {
        return List.of(
                health.endpoint(),
                Boolean.toString(health.isHealthy()),
                ByteTextDuration.format(health.took()),
                health.error().orElse(""));
    }

    static List<String> hashRow(EndpointResponse<HashKVResponse> hash) {
        return List.of(
                hash.endpoint(),
                Integer.toUnsignedString(hash.response().getHash()),
                Long.toString(hash.response().getHashRevision()));
    }

    static List<String> statusRow(EndpointResponse<StatusResponse> endpoint) {
        StatusResponse status = endpoint.response();
        return List.of(
                endpoint.endpoint(),
                EtcdNumberFormat.hex(status.getHeader().getMemberId()),
                ByteText.of(status.getVersionBytes()),
                ByteText.of(status.getStorageVersionBytes()),
                EtcdNumberFormat.size(status.getDbSize()),
                EtcdNumberFormat.size(status.getDbSizeInUse()),
                percentage(status) + "%",
                EtcdNumberFormat.size(status.getDbSizeQuota()),
                Boolean.toString(status.getLeader() == status.getHeader().getMemberId()),
                Boolean.toString(status.getIsLearner()),
                EtcdNumberFormat.unsigned(status.getRaftTerm()),
                EtcdNumberFormat.unsigned(status.getRaftIndex()),
                EtcdNumberFormat.unsigned(status.getRaftAppliedIndex()),
                joined(status.getErrorsList().asByteStringList(), ", "),
                ByteText.of(status.getDowngradeInfo().getTargetVersionBytes()),
                Boolean.toString(status.getDowngradeInfo().getEnabled()));
    }

    private static long percentage(StatusResponse status) {
        return status.getDbSize() == 0 ? 0 : 100 - 100 * status.getDbSizeInUse() / status.getDbSize();
    }

    static String joined(List<ByteString> texts, String separator) {
        StringBuilder joined = new StringBuilder();
        for (ByteString text : texts) {
            joined.append(joined.isEmpty() ? "" : separator).append(ByteText.of(text));
        }
        return joined.toString();
    }
}
