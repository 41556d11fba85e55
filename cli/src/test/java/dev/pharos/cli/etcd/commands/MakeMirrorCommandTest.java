package dev.pharos.cli.etcd.commands;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.cli.frame.ParsedArguments;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class MakeMirrorCommandTest {
    @Test
    void the_destination_gets_none_of_the_credentials_for_the_source() {
        Map<String, String> given = Map.of(
                "user", "source",
                "password-file", "source.password",
                "token-file", "source.token",
                "cert", "source.pem",
                "dial-timeout", "9s",
                "dest-user", "destination");

        ParsedArguments destination =
                MakeMirrorCommand.destinationArguments(new ParsedArguments(given, Map.of(), List.of(), 0));

        assertThat(destination.values())
                .isEqualTo(Map.of("user", "destination", "dest-user", "destination", "dial-timeout", "9s"));
    }
}
