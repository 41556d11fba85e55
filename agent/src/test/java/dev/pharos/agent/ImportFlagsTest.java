package dev.pharos.agent;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Mistakes in the flags of links keep the agent from starting. */
final class ImportFlagsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --import=a=h:1                                       | requires --site
            --site=a --import=a=h:1                              | import itself
            --site=b --import=a=h:1 --import=a=i:1               | specifies the site a twice
            --site=b --import=h:1                                | requires a site and a value
            --site=b --import=A=h:1                              | use lowercase letters
            --site=b --import-prefix=a=config/                   | add --import a=URLS
            --site=b --import=a=h:1 --import-prefix=a=sites/c/   | never exported again
            --site=b --import=a=h:1 --import-prefix=a=locks/x    | cannot provide mutual exclusion
            --site=b --import=a=h:1 --import-prefix=a=disco      | overlaps discovery/
            --site=b --import=a=h:1 --import-user=a=b            | --import-password-file a=FILE
            """)
    void the_error_says_what_is_wrong(String flags, String message, @TempDir Path folder) throws IOException {
        TestAgent agent = TestAgent.in(folder);

        assertThatThrownBy(() -> agent.start("127.0.0.1:1", flags.split(" ")))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(message);
    }
}
