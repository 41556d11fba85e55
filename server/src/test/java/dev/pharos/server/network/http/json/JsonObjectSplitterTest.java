package dev.pharos.server.network.http.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.server.network.http.json.ProtobufJsonReader.InvalidJsonException;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class JsonObjectSplitterTest {
    private final JsonObjectSplitter splitter = new JsonObjectSplitter();

    private List<String> feed(String text) {
        splitter.feed(Unpooled.copiedBuffer(text, StandardCharsets.UTF_8));
        List<String> objects = new ArrayList<>();
        for (Optional<String> next = splitter.next(); next.isPresent(); next = splitter.next()) {
            objects.add(next.get());
        }
        return objects;
    }

    @Test
    void objects_need_no_separator() {
        assertThat(feed("{}{\"a\":{}} \n{\"b\":[1,{}]}")).containsExactly("{}", "{\"a\":{}}", "{\"b\":[1,{}]}");
        assertThat(splitter.bufferedBytes()).isZero();
    }

    @Test
    void objects_may_arrive_in_any_pieces() {
        List<String> objects = new ArrayList<>();
        String text = " {\"ä\":\"}{\\\"\\\\\"}{\"n\":1}";
        for (byte each : text.getBytes(StandardCharsets.UTF_8)) {
            splitter.feed(Unpooled.wrappedBuffer(new byte[] {each}));
            splitter.next().ifPresent(objects::add);
        }
        assertThat(objects).containsExactly("{\"ä\":\"}{\\\"\\\\\"}", "{\"n\":1}");
    }

    @Test
    void an_incomplete_object_is_not_returned() {
        assertThat(feed("{\"a\":[")).isEmpty();
        assertThat(splitter.bufferedBytes()).isEqualTo(6);
        assertThat(feed("]}")).containsExactly("{\"a\":[]}");
    }

    @Test
    void a_large_incomplete_object_uses_little_more_memory_than_its_length() {
        String beginning = "{" + " ".repeat(3_000_000);
        assertThat(feed(beginning)).isEmpty();
        assertThat(splitter.next()).isEmpty();
        assertThat(splitter.heldBytes()).isBetween(3_000_000, 3_300_000);
        assertThat(feed("}{}")).containsExactly(beginning + "}", "{}");
    }

    @Test
    void other_input_is_an_error_permanently() {
        assertThat(feed("{} ")).hasSize(1);
        assertThatThrownBy(() -> feed("nonsense")).isInstanceOf(InvalidJsonException.class);
        assertThatThrownBy(splitter::next).isInstanceOf(InvalidJsonException.class);
    }

    @Test
    void many_small_objects_are_split_in_linear_time() {
        assertThat(feed("{}".repeat(500_000))).hasSize(500_000);
    }
}
