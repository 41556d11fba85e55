package dev.pharos.recipes.internal.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.formats.internal.config.ConfigEntry;
import dev.pharos.formats.internal.config.ConfigQuestion;
import dev.pharos.formats.internal.config.ConfigReport;
import dev.pharos.recipes.OwnServerTestBase;
import dev.pharos.testkit.await.Await;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
final class ConfigReporterTest extends OwnServerTestBase {
    private static final String KEY = "config.status/orders/report";

    private static final class FailingOnce implements ConfigFollower.Application {
        private boolean hasFailed;

        @Override
        public void apply(SortedMap<String, ConfigEntry> files) {}

        @Override
        public Optional<String> healthProblem() {
            return Optional.empty();
        }

        @Override
        public String instance() {
            if (!hasFailed) {
                hasFailed = true;
                throw new IllegalStateException("no name yet");
            }
            return "orders-1";
        }
    }

    @Test
    void a_report_that_fails_is_logged_and_retried() {
        List<LogRecord> logged = new CopyOnWriteArrayList<>();
        Logger logger = Logger.getLogger(ConfigReporter.class.getName());
        logger.setFilter(logged::add);
        try (ConfigReporter reporter = new ConfigReporter(client, KEY, new FailingOnce())) {
            reporter.update(
                    Map.of("question", new ConfigQuestion(ConfigQuestion.Kind.REPORT, List.of())),
                    new ConfigReport.State(0, "", "", "", ""));

            Await.until(() -> client.kv().get(KEY).isPresent());
            assertThat(logged.get(0).getThrown()).hasMessage("no name yet");
        } finally {
            logger.setFilter(null);
        }
    }
}
