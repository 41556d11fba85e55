package dev.pharos.haproxy.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.client.Client;
import dev.pharos.server.embedded.LocalCluster;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(120)
final class HaproxyTemplateCommandsTest {
    @ParameterizedTest
    @CsvSource({
        "resume, 1, specify the --home or --state of the running haproxy-template",
        "generations, 1, specify the --home or --state of the running haproxy-template",
        "run --once --exec, 2, --once cannot be combined with --exec",
        "run --once --hook=true, 2, --hook cannot be combined with --once",
        "run --once --publish=lb-1, 2, --publish requires a name",
        "run --status=nowhere, 2, --status must be HOST:PORT"
    })
    void a_command_that_cannot_do_its_job_fails(String line, int status, String reason, @TempDir Path home) {
        StringWriter output = new StringWriter();
        PrintWriter out = new PrintWriter(output, true);
        String[] words = (line + " --endpoints=127.0.0.1:1 --home=" + home).split(" ");

        assertThat(HaproxyTemplateCommands.execute(words, out, out)).isEqualTo(status);
        assertThat(output.toString()).contains(reason);
    }

    @Test
    void explain_uses_the_options_of_the_last_run_and_names_what_is_ignored(@TempDir Path home) throws Exception {
        Path template = Files.writeString(
                home.resolve("template"), "{% for s in services() %}{{ options.word }} {{ s.name }}\n{% endfor %}");
        try (LocalCluster cluster = LocalCluster.start(home.resolve("server"));
                Client client = Client.connect(cluster.endpoint())) {
            client.kv().put("edge/orders/instances/a", "{host:'10.0.0.1',ports:{http:80},tags:['two words']}");
            client.kv().put("edge/orders/settings", "{balanse:'first'}");

            String output = executeAll(
                    cluster,
                    home,
                    "run --once --check=true --reload=true --registry-prefix=edge --set word=hello --template "
                            + template,
                    "explain orders");

            assertThat(output).contains("hello orders", "did you mean balance?", "not one word: two words");
        }
    }

    @Test
    void explain_prefers_its_own_options_to_those_of_the_last_run(@TempDir Path home) throws Exception {
        Path template = Files.writeString(
                home.resolve("template"), "{% for s in services() %}{{ options.state }}\n{% endfor %}");
        try (LocalCluster cluster = LocalCluster.start(home.resolve("server"));
                Client client = Client.connect(cluster.endpoint())) {
            client.kv().put("discovery/orders/instances/a", "{host:'10.0.0.1',ports:{http:80}}");

            String output = executeAll(
                    cluster,
                    home,
                    "run --once --check=true --reload=true --template " + template,
                    "explain orders --config " + home.resolve("other/haproxy.cfg"));

            assertThat(output).contains(home.resolve("other/haproxy.state").toString());
        }
    }

    private static String executeAll(LocalCluster cluster, Path home, String... lines) {
        StringWriter output = new StringWriter();
        PrintWriter out = new PrintWriter(output, true);
        for (String line : lines) {
            HaproxyTemplateCommands.execute(
                    (line + " --endpoints=" + cluster.endpoint() + " --home=" + home).split(" "), out, out);
        }
        return output.toString();
    }
}
