package dev.pharos.cli.etcd;

import dev.pharos.cli.frame.ProcessContext;
import dev.pharos.runtime.process.RawProcessArguments;
import dev.pharos.wire.internal.platform.OperatingSystem;

/** The main class of {@code bin/etcdctl}. */
public final class EtcdctlMain {
    private EtcdctlMain() {}

    /** Halts the JVM at the end, which is faster than an orderly shutdown. */
    public static void main(String[] arguments) throws InterruptedException {
        // Turns the logs of libraries off, because hints below an error say the same. A property is the cheapest way:
        // the file is only read when something is logged.
        System.setProperty(
                "java.util.logging.config.file", OperatingSystem.nullDevice().getPath());
        Runtime.getRuntime()
                .halt(new Etcdctl(ProcessContext.ofThisProcess()).run(RawProcessArguments.arguments(arguments)));
    }
}
