package dev.pharos.server.config.resources;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ResourceCloserTest {
    private final List<String> closed = new ArrayList<>();

    private AutoCloseable resource(String name) {
        return () -> closed.add(name);
    }

    @Test
    void resources_close_once_in_reverse_order() {
        ResourceCloser closer = new ResourceCloser();
        closer.register(resource("first"));
        closer.register(resource("second"));
        closer.register(resource("third"));
        assertThat(closed).isEmpty();

        closer.close();
        closer.close();
        assertThat(closed).containsExactly("third", "second", "first");
    }

    @Test
    void a_resource_that_fails_to_close_does_not_keep_the_others_open() {
        ResourceCloser closer = new ResourceCloser();
        closer.register(resource("first"));
        closer.register(() -> {
            throw new IllegalStateException("stuck");
        });
        closer.register(resource("third"));

        closer.close();
        assertThat(closed).containsExactly("third", "first");
    }
}
