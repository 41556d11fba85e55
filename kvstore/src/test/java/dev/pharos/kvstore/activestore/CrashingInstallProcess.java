package dev.pharos.kvstore.activestore;

import dev.pharos.kvstore.failpoint.Failpoint;
import dev.pharos.raft.codec.ProtoReader;
import dev.pharos.raft.codec.SnapshotCodec;
import dev.pharos.raft.model.Payload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A process that installs a snapshot and ends after a given step or at a failpoint, without cleaning up. */
public final class CrashingInstallProcess {
    static final int STATUS = 77;
    static final int STATUS_OF_PANIC = 2;

    private CrashingInstallProcess() {}

    public static void main(String[] arguments) throws IOException {
        String last = arguments[2];
        Failpoint.find(last)
                .ifPresent(point -> point.enable(() -> Runtime.getRuntime().halt(STATUS_OF_PANIC)));
        Payload message = Payload.wrap(Files.readAllBytes(Path.of(arguments[1])));
        MemberUnderTest member = MemberUnderTest.start(Path.of(arguments[0]), step -> {
            if (step.name().equals(last)) {
                Runtime.getRuntime().halt(STATUS);
            }
        });
        member.restore(SnapshotCodec.read(new ProtoReader(message)));
    }
}
