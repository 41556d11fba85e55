package dev.pharos.console.browser;

import dev.pharos.server.ServerMain;
import dev.pharos.server.embedded.LocalServer;
import dev.pharos.testkit.jvm.TestJvm;
import dev.pharos.testkit.process.Signals;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** A program of ours in a process of its own. */
record ChildJvm(Process process) implements AutoCloseable {
    static ChildJvm start(Class<?> main, Path log, String... arguments) throws IOException {
        List<String> command =
                main == ServerMain.class ? TestJvm.server("-Xmx768m") : TestJvm.command(main.getName(), "-Xmx768m");
        command.addAll(List.of(arguments));
        return new ChildJvm(new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start());
    }

    /** Stops a member in this JVM, and continues it as a process, which can be killed. */
    static ChildJvm takeOver(LocalServer member) throws IOException {
        member.stop();
        return start(
                ServerMain.class,
                member.dataDir().resolveSibling(member.address().name() + ".log"),
                "--name=" + member.address().name(),
                "--data-dir=" + member.dataDir(),
                "--listen-client-urls=" + member.clientUrl(),
                "--advertise-client-urls=" + member.clientUrl(),
                "--listen-peer-urls=" + member.peerUrl(),
                "--initial-advertise-peer-urls=" + member.peerUrl());
    }

    void signal(String name) throws InterruptedException {
        Signals.send(name, process);
    }

    void kill() {
        process.destroyForcibly().onExit().join();
    }

    /** Also kills the children, such as a HAProxy. */
    @Override
    public void close() {
        List<ProcessHandle> children = process.descendants().toList();
        kill();
        children.forEach(ProcessHandle::destroyForcibly);
    }
}
