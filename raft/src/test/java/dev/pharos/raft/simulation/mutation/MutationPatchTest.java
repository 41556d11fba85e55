package dev.pharos.raft.simulation.mutation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Reports a change of the sources that breaks a patch at once, and not only in the nightly {@link MutationTest}. */
final class MutationPatchTest {
    @ParameterizedTest(name = "{0}")
    @MethodSource("dev.pharos.raft.simulation.mutation.Mutation#all")
    void every_patch_applies_to_the_sources(Mutation mutation) throws IOException {
        assertThat(mutation.applyTo(Mutation.SOURCES)).isNotEmpty();
    }
}
