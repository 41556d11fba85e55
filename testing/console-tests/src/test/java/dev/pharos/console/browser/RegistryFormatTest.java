package dev.pharos.console.browser;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.pharos.discovery.model.ServiceSnapshot;
import dev.pharos.formats.registry.ServiceInstance;
import dev.pharos.server.embedded.LocalCluster;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The server has its own decoder of the registry's values. It must judge them as the discovery client does. */
class RegistryFormatTest {
    private static final List<String> VALUES = List.of(
            "{host:h,ports:{p:1}}",
            "{host:h}",
            "{host:' ',ports:{p:1}}",
            "{host:h,ports:{p:0}}",
            "{host:h,ports:{p:65536}}",
            "{host:h,ports:{p:1},since:x}",
            "{host:h,ports:{p:1},weight:0}",
            "{host:h,ports:{p:1},weight:-1}",
            "{host:h,ports:{p:1},weight:1000001}",
            "{host:h,ports:{p:1},status:DEGRADED}",
            "{host:h,ports:{p:1},status:odd}",
            "{host:h,ports:{p:1},tags:x}",
            "{host:h,ports:{p:1},metadata:{a:{}}}",
            "[]");

    @Test
    void the_console_and_the_client_agree_on_which_instances_take_calls(@TempDir Path folder) throws Exception {
        try (LocalCluster cluster = LocalCluster.start(folder);
                Shop shop = new Shop(cluster.endpoint())) {
            IntStream.range(0, VALUES.size())
                    .forEach(i -> shop.client.kv().put("discovery/odd/instances/" + i, VALUES.get(i)));
            ServiceSnapshot seen = shop.discovery.service("odd").ready().join();
            JsonObject page;
            try (InputStream in = URI.create(cluster.clientUrl() + "/ui/api/services?service=odd")
                    .toURL()
                    .openStream()) {
                page = JsonParser.parseString(new String(in.readAllBytes(), UTF_8))
                        .getAsJsonObject();
            }

            assertThat(page.getAsJsonArray("instances")).hasSameSizeAs(VALUES).allSatisfy(element -> {
                JsonObject shown = element.getAsJsonObject();
                Optional<ServiceInstance> instance = seen.find(shown.get("id").getAsString());
                assertThat(shown.get("status").getAsString() + " " + shown.get("takesCalls"))
                        .as(VALUES.get(shown.get("id").getAsInt()))
                        .isEqualTo(instance.map(found -> found.status().text() + " " + found.isAvailable())
                                .orElse("malformed false"));
            });
        }
    }
}
