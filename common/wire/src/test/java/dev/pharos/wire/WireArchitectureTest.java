package dev.pharos.wire;

import dev.pharos.testkit.architecture.ArchitectureRules;
import dev.pharos.testkit.architecture.FrozenApi;
import dev.pharos.testkit.architecture.PackageMap;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class WireArchitectureTest {
    /** Generated packages use each other as their schemas import each other, and no other package of the module. */
    private static final PackageMap PACKAGES = PackageMap.of("dev.pharos.wire")
            .allow("proto.mvccpb")
            .allow("proto.authpb")
            .allow("proto.membershippb")
            .allow("proto.versionpb")
            .allow("proto.raftpb")
            .allow("proto.snappb")
            .allow("proto.health")
            .allow("proto.walpb", "proto.raftpb")
            .allow("proto.etcdserverpb", "proto.mvccpb", "proto.authpb", "proto.membershippb")
            .allow("proto.leasepb", "proto.etcdserverpb")
            .allow("proto.v3lockpb", "proto.etcdserverpb")
            .allow("proto.pharospb", "proto.etcdserverpb", "proto.authpb")
            .allow("proto.v3electionpb", "proto.etcdserverpb", "proto.mvccpb")
            .allow(PackageMap.ENTRANCE)
            .allow("value")
            .allow("error", PackageMap.ENTRANCE)
            .allow(
                    "internal.*",
                    PackageMap.ENTRANCE,
                    "error",
                    "value",
                    "proto.mvccpb",
                    "proto.etcdserverpb",
                    "proto.v3lockpb",
                    "proto.v3electionpb",
                    "proto.pharospb");

    @Test
    void the_wire_module_follows_the_architecture_rules() {
        ArchitectureRules.of(PACKAGES).publicApi().check();
    }

    @Test
    void the_public_api_is_compatible_with_the_release() throws IOException {
        FrozenApi.checkJava("dev.pharos.wire", "dev.pharos.wire.proto.");
    }
}
