package dev.pharos.cli.etcd.v2;

import dev.pharos.cli.etcd.v2.client.V2CallException;
import dev.pharos.cli.etcd.v2.client.V2Client;
import dev.pharos.cli.etcd.v2.client.V2Client.V2ClientOptions;
import dev.pharos.cli.frame.Command;
import dev.pharos.cli.frame.CommandSyntax;
import dev.pharos.cli.frame.Flag;
import dev.pharos.cli.frame.ParsedArguments;
import dev.pharos.cli.frame.PasswordPrompt;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.process.RawProcessArguments;
import dev.pharos.wire.internal.tls.ClientTls;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** {@code migrate-v2}: copies the v2 tree of this or another cluster into v3 keys. */
public final class MigrateV2Command implements Command {
    private static final String SOURCE_ENDPOINTS = "source-endpoints";

    /** etcd builds the whole listing before it sends the first byte. */
    private static final Duration MIN_LISTING_TIMEOUT = Duration.ofMinutes(2);

    @Override
    public CommandSyntax syntax() {
        return new CommandSyntax(
                "migrate-v2",
                "--prefix <prefix>",
                "Copies the keys of the v2 API into v3 keys",
                Flag.bool("dry-run", "print the changes instead of making them"),
                Flag.strings("hidden", "", "hidden v2 keys or directories to copy as well, such as /_coreos.com"),
                Flag.integer("max-txn-ops", "128", "maximum number of changes in one transaction"),
                Flag.string("prefix", "", "v3 prefix for the v2 root: with /v2/, the key /a/b becomes /v2/a/b"),
                Flag.bool("prune", "delete v3 keys under the prefix that do not exist in v2"),
                Flag.string("source-cacert", "", "verify the certificates of the source with this CA bundle"),
                Flag.string("source-cert", "", "present this client certificate to the source"),
                Flag.strings(SOURCE_ENDPOINTS, "", "URLs of the v2 source cluster, if it is not the destination"),
                Flag.string("source-key", "", "the private key of --source-cert"),
                Flag.string("source-user", "", "username[:password] for the source; prompts if no password is given"),
                Flag.bool("watch", "keep copying changes until Ctrl-C, and then compare everything once more"));
    }

    @Override
    public void run(RunningCommand command) throws InterruptedException {
        ParsedArguments arguments = command.arguments();
        arguments.requirePositional(0);
        if (arguments.string("prefix").isEmpty()) {
            throw ExitException.badArguments(
                    "migrate-v2 needs --prefix: /v2/ keeps the copies apart from other keys, / keeps their names");
        }
        if (arguments.isTrue("dry-run") && arguments.isTrue("watch")) {
            throw ExitException.badArguments("--dry-run and --watch cannot be set at the same time, choose one");
        }
        // The login comes first, so that the prompts for two passwords have a fixed order.
        command.client();
        try (V2Client source = source(command)) {
            new TreeMigration(command, source).run();
        } catch (V2CallException failure) {
            throw ExitException.error("cannot read the v2 keys: " + TreeMigration.describe(failure));
        }
    }

    private static V2Client source(RunningCommand command) {
        List<String> destination = command.endpoints();
        ParsedArguments arguments = command.arguments();
        try {
            ClientTls tls = new ClientTls(file(arguments, "cacert"), file(arguments, "cert"), file(arguments, "key"));
            boolean requiresTls = isSameCluster(arguments)
                    && (!arguments.isTrue("insecure-transport") || arguments.isTrue("insecure-skip-tls-verify"));
            List<String> endpoints = (isSameCluster(arguments) ? destination : arguments.strings(SOURCE_ENDPOINTS))
                    .stream()
                            .map(url -> requiresTls && !url.contains("://") ? "https://" + url : url)
                            .toList();
            Duration timeout = Collections.max(List.of(command.timeout(), MIN_LISTING_TIMEOUT));
            return new V2Client(new V2ClientOptions(
                    endpoints, tls, credentials(command), arguments.duration("dial-timeout"), timeout, timeout));
        } catch (IllegalArgumentException unusable) {
            throw ExitException.badArguments("cannot connect to the source: " + unusable.getMessage());
        }
    }

    private static boolean isSameCluster(ParsedArguments arguments) {
        return arguments.string(SOURCE_ENDPOINTS).isEmpty();
    }

    /** The flag for the source. Another cluster never gets the credentials of the destination. */
    private static Optional<String> setting(ParsedArguments arguments, String flag) {
        return arguments
                .optionalString("source-" + flag)
                .or(() -> isSameCluster(arguments) ? arguments.optionalString(flag) : Optional.empty());
    }

    private static Optional<Path> file(ParsedArguments arguments, String flag) {
        return setting(arguments, flag).map(RawProcessArguments::path);
    }

    private static String credentials(RunningCommand command) {
        ParsedArguments arguments = command.arguments();
        String user = setting(arguments, "user").orElse("");
        if (user.isEmpty() || user.contains(":")) {
            return user;
        }
        Optional<String> password = Optional.empty();
        if (arguments.string("source-user").isEmpty()) {
            password = arguments
                    .optionalString("password")
                    .or(() -> arguments.optionalString("password-file").map(PasswordPrompt::readFile));
        }
        return user + ":" + password.orElseGet(() -> PasswordPrompt.ask(command, "Source password: "));
    }
}
