package dev.pharos.server.blackbox;

import dev.pharos.testkit.etcd.EtcdProcess;
import org.junit.jupiter.api.Assumptions;

/** The precondition of tests that run an {@link EtcdProcess}. */
public final class RealEtcd {
    private RealEtcd() {}

    /** Skips the test if etcd is not installed. */
    public static void assumeInstalled() {
        Assumptions.assumeTrue(EtcdProcess.isInstalled(), "skipped: " + EtcdProcess.program() + " is not installed");
    }
}
