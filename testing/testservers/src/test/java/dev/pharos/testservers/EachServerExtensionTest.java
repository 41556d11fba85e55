package dev.pharos.testservers;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class EachServerExtensionTest {
    @EveryServer
    @Tag("core")
    abstract static class Ordinary {
        @Test
        void ordinary() {}
    }

    @EveryServer
    abstract static class PartlyLong {
        @Test
        void ordinary() {}

        @Test
        @Tag("long")
        void slow() {}
    }

    private static List<ServerKind> servers(String selection, Class<?> testClass) {
        return Stream.of(ServerKind.values())
                .filter(kind -> EachServerExtension.isSelected(selection, testClass, kind))
                .toList();
    }

    @ParameterizedTest
    @CsvSource({
        "!long & !nightly,                 [PHAROS],         [PHAROS]",
        "(long | every-server) & !nightly, [ETCD],           '[PHAROS, ETCD]'",
        "core & !etcd,                     [PHAROS],         []",
        "etcd | every-server,              [ETCD],           [ETCD]",
        "any() | none(),                   '[PHAROS, ETCD]', '[PHAROS, ETCD]'"
    })
    void the_tag_expression_selects_the_servers(String selection, String ordinary, String partlyLong) {
        assertThat(servers(selection, Ordinary.class)).hasToString(ordinary);
        assertThat(servers(selection, PartlyLong.class)).hasToString(partlyLong);
    }
}
