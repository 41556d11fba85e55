package dev.pharos.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import dev.pharos.kvstore.proposal.Proposer;
import dev.pharos.raft.node.RaftNode;
import dev.pharos.testkit.architecture.ArchitectureRules;
import dev.pharos.testkit.architecture.PackageMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class ArchitectureTest {
    private static final PackageMap PACKAGES = PackageMap.of("dev.pharos.server")
            .layers(
                    "observation.log",
                    "observation.usage",
                    "config",
                    "observation.metrics",
                    "network.*",
                    "observation.health",
                    "config.resources",
                    "security",
                    "cluster.*",
                    "diagnostics",
                    "api.*",
                    "process.*",
                    PackageMap.ENTRANCE,
                    "embedded",
                    "process.training");

    @Test
    void the_server_follows_the_architecture_rules() {
        ArchitectureRules.of(PACKAGES).check();
    }

    /** The Raft node takes proposals only from the proposer, and the proposer only from two classes. */
    @Test
    void every_write_passes_the_gate_or_is_listed_as_the_members_own() {
        JavaClasses classes = new ClassFileImporter()
                .withImportOption(location -> !location.contains("/test-classes/") && !location.contains("-tests.jar"))
                .importPackages("dev.pharos.server", "dev.pharos.kvstore");

        assertThat(proposersTo(RaftNode.class, classes)).containsOnly("Proposer");
        assertThat(proposersTo(Proposer.class, classes)).containsOnly("Proposer", "WriteGate", "MemberWrites");
    }

    private static Stream<String> proposersTo(Class<?> target, JavaClasses classes) {
        return classes.stream()
                .flatMap(type -> type.getAccessesFromSelf().stream())
                .filter(access -> access.getTargetOwner().isEquivalentTo(target)
                        && access.getName().matches("propose.*|changeMembership"))
                .map(access -> access.getOriginOwner().getName().replaceAll(".*\\.|\\$.*", ""));
    }
}
