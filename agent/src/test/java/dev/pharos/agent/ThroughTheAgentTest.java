package dev.pharos.agent;

import org.junit.platform.suite.api.SelectClasses;
import org.junit.platform.suite.api.SelectPackages;
import org.junit.platform.suite.api.Suite;

/**
 * Runs the tests of the API contract, of other people's clients and of our own client with an agent between them and
 * their servers; see {@link TestProxy.FollowingAll}. The client's tests run against Pharos and against etcd.
 */
@Suite(failIfNoTests = false)
@SelectPackages("dev.pharos.server.contract")
@SelectClasses(
        names = {
            "dev.pharos.server.blackbox.JetcdTest",
            "dev.pharos.server.blackbox.EtcdctlTest",
            "dev.pharos.server.security.TenantIsolationTest",
            "dev.pharos.client.kv.KvTest",
            "dev.pharos.client.kv.ScanTest",
            "dev.pharos.client.lease.LeasesTest",
            "dev.pharos.client.rpc.LocksAndElectionsTest",
            "dev.pharos.client.watch.WatchAuthTokenTest",
            "dev.pharos.client.watch.WatchHistoryTest",
            "dev.pharos.client.watch.WatchResumptionTest",
            "dev.pharos.client.watch.WatcherTest"
        })
final class ThroughTheAgentTest {}
