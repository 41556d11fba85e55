package dev.pharos.agent.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.agent.memory.AgentMemoryPlan;
import dev.pharos.runtime.http.HttpService.Reply;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A response has room for a thousand instances here. Each instance is represented by the name of its service. */
final class ResponseWriterTest {
    private static final int LENGTH = (int) (AgentMemoryPlan.MAX_RESPONSE_BYTES / 1000);

    private static List<String> render(List<String> instances) {
        List<String> rendered = new ArrayList<>();
        ResponseWriter.renderTruncating(instances, name -> name, name -> LENGTH, kept -> {
            if (kept.size() > 1000) {
                throw new HttpStatusException(507, "too long");
            }
            rendered.addAll(kept);
            return Reply.of(200, "text/plain", new byte[0]);
        });
        return rendered;
    }

    @Test
    void only_the_largest_service_is_cut() {
        List<String> instances = new ArrayList<>(Collections.nCopies(5000, "evil"));
        instances.addAll(Collections.nCopies(300, "large"));
        instances.add("small");

        assertThat(render(instances))
                .contains("evil", "small")
                .filteredOn("large"::equals)
                .hasSize(300);
    }

    @Test
    void a_list_of_too_many_small_services_fails_instead_of_becoming_empty() {
        List<String> instances =
                IntStream.range(0, 2000).mapToObj(i -> "service" + i).toList();

        assertThatThrownBy(() -> render(instances)).hasMessage("too long");
    }
}
