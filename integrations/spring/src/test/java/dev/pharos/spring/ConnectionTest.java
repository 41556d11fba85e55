package dev.pharos.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.client.Client;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import tools.jackson.databind.json.JsonMapper;

@Timeout(120)
@ExtendWith(OutputCaptureExtension.class)
@Tag("long")
class ConnectionTest extends ApplicationFixture {
    private static final String EMBEDDED = "pharos.embedded.enabled=true";
    private static final String ANY_PORT = "pharos.embedded.port=0";

    static class NoBeans {}

    @Test
    void the_embedded_server_keeps_its_data_and_serves_the_import(@TempDir Path directory) {
        String[] properties = {
            EMBEDDED, ANY_PORT, "pharos.embedded.data-dir=" + directory, "spring.config.import=pharos:"
        };
        try (ConfigurableApplicationContext first = start(NoBeans.class, properties)) {
            first.getBean(Client.class).kv().put("config/orders/greeting", "kept");
        }

        assertThat(start(NoBeans.class, properties).getEnvironment().getProperty("greeting"))
                .isEqualTo("kept");
        assertThat(client.kv().get("config/orders/greeting")).isEmpty();
    }

    @Test
    void a_failed_start_stops_the_embedded_server(@TempDir Path directory) {
        String data = "pharos.embedded.data-dir=" + directory;
        try (ConfigurableApplicationContext first = start(NoBeans.class, EMBEDDED, ANY_PORT, data)) {
            first.getBean(Client.class).kv().put("config/orders/application.yml", "a: [");
        }
        assertThatThrownBy(() -> start(NoBeans.class, EMBEDDED, ANY_PORT, data, "spring.config.import=pharos:"))
                .hasMessageContaining("malformed");

        // A server that still ran would hold the lock of the folder.
        start(NoBeans.class, EMBEDDED, ANY_PORT, data);
    }

    @Test
    void mistakes_are_reported_with_an_action(CapturedOutput output) {
        int taken = URI.create(cluster.clientUrl()).getPort();
        assertThatThrownBy(() -> start(NoBeans.class, EMBEDDED, "pharos.embedded.port=" + taken))
                .hasMessageContaining(":" + taken);
        assertThatThrownBy(() -> start(NoBeans.class, "pharos.auth.username=anna"))
                .hasMessageContaining("pharos.auth.password");
        assertThatThrownBy(() -> start(NoBeans.class, "pharos.tls.ca-cert=missing.pem"))
                .hasMessageContaining("missing.pem");
        assertThat(output).contains("APPLICATION FAILED TO START", "set pharos.embedded.enabled=false", "pharos.tls.*");
    }

    @Test
    void every_property_has_a_description_for_editors_and_is_documented() throws IOException {
        String documentation = Files.readString(Path.of("../../docs/reference/spring-properties.md"));
        Path metadata = Path.of("target/classes/META-INF/spring-configuration-metadata.json");
        List<String> names = new ArrayList<>();
        JsonMapper.shared().readTree(metadata).get("properties").forEach(property -> {
            names.add(property.get("name").asString());
            assertThat(property.has("description")).as(property.toString()).isTrue();
        });

        assertThat(names).contains("pharos.endpoints", "pharos.discovery.prefer-ip-address");
        assertThat(names).allSatisfy(name -> assertThat(documentation).contains("`" + name + "`"));
    }
}
