package dev.pharos.kvstore.apply;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.kvstore.cluster.ClusterMember;
import dev.pharos.wire.proto.etcdserverpb.InternalRaftRequest;
import dev.pharos.wire.proto.etcdserverpb.Request;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class V2RequestTranslatorTest {
    @TempDir
    private Path home;

    @Test
    void the_cluster_version_is_translated() {
        InternalRaftRequest request =
                V2RequestTranslator.translate(put(7, "/0/version", "3.4.0")).orElseThrow();

        assertThat(request.getID()).isEqualTo(7);
        assertThat(request.getClusterVersionSet().getVer()).isEqualTo("3.4.0");
    }

    @Test
    void member_attributes_are_translated() {
        InternalRaftRequest request = V2RequestTranslator.translate(put(
                        7,
                        "/0/members/8e9e05c52164694d/attributes",
                        "{\"name\":\"n\",\"clientURLs\":[\"http://a:1\"]}"))
                .orElseThrow();

        var said = request.getClusterMemberAttrSet();
        assertThat(said.getMemberID()).isEqualTo(0x8e9e05c52164694dL);
        assertThat(said.getMemberAttributes().getName()).isEqualTo("n");
        assertThat(said.getMemberAttributes().getClientUrlsList()).containsExactly("http://a:1");
    }

    @Test
    void other_v2_requests_are_not_translated() {
        assertThat(V2RequestTranslator.translate(put(7, "/1/some/key", "value")))
                .isEmpty();
        assertThat(V2RequestTranslator.translate(put(7, "/0/members/zz/attributes", "{}")))
                .isEmpty();
        assertThat(V2RequestTranslator.translate(put(7, "/0/members/1/attributes", "no json")))
                .isEmpty();
        assertThat(V2RequestTranslator.translate(Request.newBuilder()
                        .setID(7)
                        .setMethod("SYNC")
                        .setTime(1)
                        .build()))
                .isEmpty();
    }

    /** The bytes are those of a member of etcd 3.4, including zero values. */
    @Test
    void a_v2_entry_of_etcd_is_applied() {
        try (MachineUnderTest machine = MachineUnderTest.founded(home)) {
            String path = "/0/members/" + Long.toHexString(MachineUnderTest.MEMBER) + "/attributes";
            Request request = put(7, path, "{\"name\":\"old\",\"clientURLs\":[\"http://a:1\"]}").toBuilder()
                    .setDir(false)
                    .setPrevValue("")
                    .setPrevIndex(0)
                    .setExpiration(0)
                    .setWait(false)
                    .setSince(0)
                    .setRecursive(false)
                    .setSorted(false)
                    .setQuorum(false)
                    .setTime(0)
                    .setStream(false)
                    .build();
            machine.applyRaw(request.toByteArray());

            ClusterMember self = machine.parts()
                    .cluster()
                    .state()
                    .member(MachineUnderTest.MEMBER)
                    .orElseThrow();
            assertThat(self.name()).isEqualTo("old");
            assertThat(machine.wasAnswered(7)).isTrue();
        }
    }

    private static Request put(long id, String path, String value) {
        return Request.newBuilder()
                .setID(id)
                .setMethod("PUT")
                .setPath(path)
                .setVal(value)
                .build();
    }
}
