package dev.pharos.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectMethod;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectPackage;

import dev.pharos.testkit.selection.Campaigns;
import dev.pharos.testkit.selection.Prerequisites;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.platform.engine.DiscoverySelector;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/**
 * Runs tests of the server and of the client with an agent between them and their servers; see {@link
 * TestProxy.FollowingAll}. This class launches them itself, because a JUnit {@code @Suite} can't have tags of its own.
 */
final class ThroughTheAgentTest {
    static Stream<DiscoverySelector> apiTests() {
        return Stream.of(
                selectPackage("dev.pharos.server.contract"),
                selectClass("dev.pharos.server.blackbox.JetcdTest"),
                selectClass("dev.pharos.server.blackbox.EtcdctlTest"));
    }

    /** These tests run against Pharos and against etcd. */
    static Stream<DiscoverySelector> clientTests() {
        return Stream.of(
                selectClass("dev.pharos.client.kv.KvTest"),
                selectClass("dev.pharos.client.kv.ScanTest"),
                selectClass("dev.pharos.client.lease.LeasesTest"),
                selectClass("dev.pharos.client.rpc.LocksAndElectionsTest"),
                selectClass("dev.pharos.client.watch.WatchAuthTokenTest"),
                selectClass("dev.pharos.client.watch.WatchHistoryTest"),
                selectClass("dev.pharos.client.watch.WatchResumptionTest"),
                selectClass("dev.pharos.client.watch.WatcherTest"));
    }

    @ParameterizedTest
    @MethodSource({"apiTests", "clientTests"})
    @Tag("long")
    void clients_see_the_same_api_as_on_a_member(DiscoverySelector tests) {
        assertPasses(tests, "!etcd");
    }

    @ParameterizedTest
    @MethodSource("clientTests")
    @Tag("nightly")
    @Tag("etcd")
    void clients_see_the_same_api_as_on_etcd(DiscoverySelector tests) {
        assertPasses(tests, "etcd | every-server");
    }

    @Test
    @Tag("long")
    @Tag("campaign")
    void a_flood_harms_only_its_sender() {
        assertPasses(
                selectClass("dev.pharos.server.security.TenantIsolationTest"),
                Campaigns.isRunning() ? "campaign" : "long");
    }

    @Test
    @Tag("long")
    @Tag("campaign")
    void misuse_of_grpc_does_not_affect_other_clients() {
        assertPasses(
                selectMethod(
                        "dev.pharos.server.hostile.AttackTest",
                        "misuse_of_grpc_does_not_affect_other_clients",
                        "dev.pharos.server.hostile.Attack"),
                "long");
    }

    @Test
    @Tag("long")
    void closed_connections_are_not_kept() {
        assertPasses(
                selectMethod("dev.pharos.server.chaos.RandomInputTest", "closed_connections_are_not_kept"), "long");
    }

    private static void assertPasses(DiscoverySelector tests, String tagExpression) {
        SummaryGeneratingListener listener = new SummaryGeneratingListener();
        LauncherFactory.create()
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(tests)
                                .filters(TagFilter.includeTags(tagExpression))
                                .configurationParameter("pharos.tests", tagExpression)
                                .build(),
                        listener);
        TestExecutionSummary summary = listener.getSummary();
        StringWriter failures = new StringWriter();
        summary.printFailuresTo(new PrintWriter(failures), 40);
        assertThat(summary.getTotalFailureCount()).as(failures.toString()).isZero();
        Prerequisites.require(
                summary.getTestsAbortedCount() + summary.getContainersAbortedCount() == 0,
                "the programs that " + tests + " needs");
        assertThat(summary.getTestsSucceededCount())
                .as("tests run by %s", tests)
                .isPositive();
    }
}
