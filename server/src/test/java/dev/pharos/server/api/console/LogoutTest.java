package dev.pharos.server.api.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testkit.await.Await;
import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
final class LogoutTest {
    private static final String CSRF = "X-Pharos-Csrf";

    private static ConsoleClient logIn(ConsoleClient browser) {
        HttpResponse<String> response =
                browser.with(CSRF, "none").send("POST", "/ui/session", "{name:root,password:secret}");
        return browser.with(
                        "Cookie",
                        response.headers()
                                .firstValue("Set-Cookie")
                                .orElseThrow()
                                .split(";", 2)[0])
                .with(
                        CSRF,
                        JsonParser.parseString(response.body())
                                .getAsJsonObject()
                                .get("csrfToken")
                                .getAsString());
    }

    private static int write(ConsoleClient session) {
        return session.send("POST", "/ui/v3/kv/put", "{\"key\":\"YQ==\"}").statusCode();
    }

    @ParameterizedTest
    @ValueSource(strings = {"simple", "jwt,sign-method=HS256,priv-key=KEY"})
    void a_copied_session_is_useless_on_all_members_after_the_logout(String tokens, @TempDir Path directory)
            throws Exception {
        Path key = Files.writeString(directory.resolve("key"), "k".repeat(64));
        try (LocalCluster cluster = LocalCluster.start(
                directory.resolve("data"),
                2,
                "--bcrypt-cost=4",
                "--auth-token=" + tokens.replace("KEY", key.toString()))) {
            ConsoleClient browser = ConsoleClient.at(cluster.clientUrl());
            browser.call("auth/user/add", "{'name':'root','password':'secret'}");
            browser.call("auth/user/grant", "{'user':'root','role':'root'}");
            browser.call("auth/enable", "{}");
            ConsoleClient session = logIn(browser);
            String other = cluster.member(1).clientUrl();
            ConsoleClient copy = new ConsoleClient(session.http(), other, session.headers())
                    .with(
                            "Cookie",
                            session.headers()
                                    .get("Cookie")
                                    .replaceFirst("\\d+", "" + URI.create(other).getPort()));
            Await.until(() -> write(copy) == 200);

            assertThat(session.send("DELETE", "/ui/session", "").statusCode()).isEqualTo(200);

            assertThat(write(session)).isEqualTo(401);
            assertThat(write(logIn(browser))).isEqualTo(200);
            Await.until(() -> write(copy) == 401);
        }
    }
}
