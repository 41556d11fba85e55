package dev.pharos.cli.frame.output;

import com.google.protobuf.ByteString;
import dev.pharos.cli.frame.output.ResponseFormat.EndpointHealthResult;
import dev.pharos.cli.frame.output.ResponseFormat.EndpointResponse;
import dev.pharos.runtime.text.ByteText;
import dev.pharos.runtime.text.ByteTextDuration;
import dev.pharos.runtime.text.EtcdNumberFormat;
import dev.pharos.wire.proto.etcdserverpb.HashKVResponse;
import dev.pharos.wire.proto.etcdserverpb.Member;
import dev.pharos.wire.proto.etcdserverpb.StatusResponse;
import java.util.List;

/** Converts members, health checks, hashes and statuses into rows, which both the simple and the table format print. */
final class TableRows {
    static final List<String> MEMBER_HEAD = List.of("ID", "STATUS", "NAME", "PEER ADDRS", "CLIENT ADDRS", "IS LEARNER");
    static final List<String> HEALTH_HEAD = List.of("ENDPOINT", "HEALTH", "TOOK", "ERROR");
    static final List<String> HASH_HEAD = List.of("ENDPOINT", "HASH", "HASH REVISION");
    static final List<String> STATUS_HEAD = List.of(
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

    private TableRows() {}

    static List<String> member(Member member) {
        return List.of(
                EtcdNumberFormat.hex(member.getID()),
                member.getName().isEmpty() ? "unstarted" : "started",
                ByteText.of(member.getNameBytes()),
                joined(member.getPeerURLsList().asByteStringList(), ","),
                joined(member.getClientURLsList().asByteStringList(), ","),
                Boolean.toString(member.getIsLearner()));
    }

    static List<String> health(EndpointHealthResult health) {
        return List.of(
                health.endpoint(),
                Boolean.toString(health.isHealthy()),
                ByteTextDuration.format(health.took()),
                health.error().orElse(""));
    }

    static List<String> hash(EndpointResponse<HashKVResponse> hash) {
        return List.of(
                hash.endpoint(),
                Integer.toUnsignedString(hash.response().getHash()),
                Long.toString(hash.response().getHashRevision()));
    }

    static List<String> status(EndpointResponse<StatusResponse> endpoint) {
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
