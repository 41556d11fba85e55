package dev.pharos.server.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.formats.internal.Quota;
import dev.pharos.kvstore.auth.AuthState;
import dev.pharos.kvstore.cluster.ClusterMember;
import dev.pharos.kvstore.cluster.MemberJson;
import dev.pharos.server.diagnostics.ClusterMonitor.MemberStatus;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ClusterRulesTest {
    private static final long NOW = Duration.ofDays(3).toMillis();

    private static final String HEALTHY = """
            {"version":"1","storage":{"sizeInUse":1,"quota":100000,"diskFree":1,"diskTotal":1},
             "certificates":[],"traffic":[],
             "health":{"memoryPercent":79,"syncMillis":50,"roundTripMillis":{"2":150},"leasesWithoutKeys":0,
               "earlier":{"committedIndex":0,"appliedIndex":0,"failedProposals":0},
               "backupMillis":0,"hasOldData":false,"lastMinute":{"seconds":60,"events":0,"revisions":600,
               "rejections":0}},
             "settings":{"openUrls":[],"plaintextUrls":[],"unsafeFlags":[]}}""";

    /** Changes one part of the report of the first member, and expects one problem, or none. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            "version":"1"        | "version":"2"        | The members run different versions: 1; 2
            "memoryPercent":79   | "memoryPercent":80   | use 80% of their memory limit on m1
            "syncMillis":50 | "syncMillis":51 | 51 ms per write: ETCDCTL_ENDPOINTS=http://m1:1 etcdctl move-leader 3
            {"2":150}            | {"2":151}            | from m1 to m2 takes 151 ms: ping m2
            "failedProposals":0  | "failedProposals":1  | Member m1 is stalled at log entry 0
            "sizeInUse":1        | "sizeInUse":80000    | The store of m1 has reached 80% of its quota
            "seconds":60         | "seconds":60,"grownBytes":9000 |
            "events":0           | "events":119000      |
            "events":0           | "events":120000      | sends 2000 watch events per second, 200 per write
            "events":0,"revisions":600 | "events":120000,"revisions":1300 |
            "hasOldData":false   | "hasOldData":true    | No backup has been taken yet
            0,"hasOldData":false | 1,"hasOldData":true  | The last backup is 71 hours old
            0,"hasOldData":false | 200000000,"hasOldData":true |
            "backupMillis":0 | "continuousBackup":{"restorableMillis":258840000} | backup is 6 minutes behind
            "backupMillis":0 | "continuousBackup":{"restorableMillis":258900000} |
            "openUrls":[]        | "openUrls":["http://0.0.0.0:1"] | who can reach m1 at http://0.0.0.0:1 can read
            """)
    void a_report_has_a_problem(String healthy, String changed, String expected) {
        List<ClusterMember> members = LongStream.rangeClosed(1, 3)
                .mapToObj(id -> MemberJson.read("""
                        {"id":%d,"name":"m%1$d",
                         "peerURLs":["http://m%1$d:2"],"clientURLs":["http://m%1$d:1"]}""".formatted(id)))
                .toList();
        Map<Long, MemberStatus> statuses = new HashMap<>();
        for (long id = 1; id <= 3; id++) {
            MemberReport report = MemberReporter.parse(id == 1 ? HEALTHY.replace(healthy, changed) : HEALTHY);
            statuses.put(id, new MemberStatus(report.version(), Optional.of(report), NOW));
        }
        var cluster =
                new ClusterSnapshot(NOW, 1, members, Set.of(), Set.of(), new AuthState(false, 1, Map.of(), Map.of()));

        List<String> found = ClusterRules.findProblems(cluster, statuses).stream()
                .map(problem -> problem.fill(problem.kind().title()) + ": " + problem.command())
                .toList();

        assertThat(HEALTHY).contains(healthy);
        assertThat(found).hasSize(expected == null ? 0 : 1).allMatch(text -> text.contains(expected));
    }

    @ParameterizedTest
    @CsvSource({"BYTES, 9, 49, false", "BYTES, 8, 99, false", "BYTES, 9, 50, true", "KEY_MEMORY, 9, 50, true"})
    void quotas_that_exceed_a_resource_matter_once_it_is_filling(
            Quota.Limit limit, int applications, int usedPercent, boolean isProblem) {
        Quota quota = Quota.ofApplication("app");
        long capacity = 8 * quota.limit(limit);
        long used = capacity * usedPercent / 100;

        assertThat(ClusterRules.findOvercommitment(limit, Collections.nCopies(applications, quota), used, capacity)
                        .isPresent())
                .isEqualTo(isProblem);
    }
}
