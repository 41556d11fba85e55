package dev.pharos.wire.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.wire.proto.etcdserverpb.TxnRequest;
import dev.pharos.wire.proto.v3lockpb.LockRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Keeps the table of methods complete. */
class RpcTest {
    private static final Pattern DECLARATION = Pattern.compile("(?m)^\\s*(package|service|rpc) ([\\w.]+)");

    private static List<String> methodsOfTheProtoFiles() throws IOException {
        List<String> methods = new ArrayList<>();
        try (Stream<Path> files = Files.walk(Path.of("src/main/proto"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Map<String, String> latest = new HashMap<>();
                for (MatchResult found :
                        DECLARATION.matcher(Files.readString(file)).results().toList()) {
                    latest.put(found.group(1), found.group(2));
                    if (found.group(1).equals("rpc")) {
                        methods.add(latest.get("package") + "." + latest.get("service") + "/" + found.group(2));
                    }
                }
            }
        }
        return methods;
    }

    @Test
    void the_table_has_one_row_for_each_method_of_the_proto_files() throws IOException {
        // gRPC's own library defines the service for reflection.
        assertThat(Stream.of(Rpc.values()).filter(rpc -> rpc != Rpc.REFLECTION).map(Rpc::fullName))
                .containsExactlyInAnyOrderElementsOf(methodsOfTheProtoFiles());
    }

    /** A login needs no permission, and each call in a multiplexed stream has its own row. */
    @Test
    void no_method_is_open_to_everybody_because_its_footprint_was_forgotten() {
        for (Rpc rpc : EnumSet.complementOf(EnumSet.of(Rpc.AUTHENTICATE, Rpc.MULTIPLEX))) {
            if (rpc.requirement() == Rpc.Requirement.FOOTPRINT) {
                assertThatThrownBy(() -> rpc.visit("not a request", new Rpc.Footprint() {}), "Rpc.visit lacks %s", rpc)
                        .isInstanceOf(ClassCastException.class);
            }
        }
    }

    @Test
    void a_write_is_repeated_only_if_that_is_harmless() {
        assertThat(Stream.of(Rpc.values()).filter(rpc -> rpc.has(Rpc.Trait.REPEATABLE)))
                .containsExactly(Rpc.LEASE_GRANT, Rpc.LEASE_REVOKE, Rpc.ALARM, Rpc.MOVE_LEADER, Rpc.RESIGN);
        assertThat(Rpc.TXN.retryPolicy(TxnRequest.getDefaultInstance())).isEqualTo(RetryPolicy.ONCE);
        assertThat(Rpc.LOCK.retryPolicy(LockRequest.getDefaultInstance())).isEqualTo(RetryPolicy.ONCE);
        assertThat(Rpc.LOCK.retryPolicy(LockRequest.newBuilder().setLease(1).build()))
                .isEqualTo(RetryPolicy.REPEATABLE);
    }
}
