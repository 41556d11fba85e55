package dev.pharos.cli.pharos.cluster;

import com.google.common.base.Splitter;
import com.google.gson.JsonObject;
import dev.pharos.cli.frame.Command;
import dev.pharos.cli.frame.CommandSyntax;
import dev.pharos.cli.frame.CommonFlags;
import dev.pharos.cli.frame.Flag;
import dev.pharos.cli.frame.ParsedArguments;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.cli.pharos.services.ServicesContext;
import dev.pharos.kvstore.datadir.DurableDirectories;
import dev.pharos.runtime.process.CertificateAuthority;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.process.RawProcessArguments;
import dev.pharos.runtime.text.ByteText;
import dev.pharos.runtime.text.TerminalText;
import dev.pharos.wire.internal.DurableFiles;
import dev.pharos.wire.internal.platform.PlatformFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** {@code pharos init}: writes everything that a secure cluster needs, without using the network. */
public final class InitCommand implements Command {
    @Override
    public CommandSyntax syntax() {
        return new CommandSyntax(
                "",
                "--out DIR " + MemberAddress.SYNTAX + "...",
                """
                Prepares a production cluster with TLS and authentication: one directory for each member
                Clients connect to PORT, which is 2379 by default, and other members to the next port. For example:
                  pharos init --out prod m1=10.0.0.1 m2=10.0.0.2 m3=10.0.0.3
                Nothing is ever overwritten. See docs/operate/production.md.""",
                Flag.string("out", "", "new directory for the files"),
                Flag.string("backup", "", "also prepare an encrypted backup to this directory or s3://BUCKET/PREFIX"),
                Flag.string("aliases", "", "further host names for the certificates, such as a load balancer's"),
                Flag.string("ca-cert", "", "certificate of your own CA, which then signs what clients verify (PEM)"),
                Flag.string("ca-key", "", "unencrypted private key of that CA (PEM); it is copied to DIR/ca"));
    }

    @Override
    public void run(RunningCommand command) throws IOException {
        ParsedArguments arguments = command.arguments();
        boolean isJson = CommonFlags.isJsonOutput(arguments);
        List<MemberAddress> members = members(command);
        ProductionClusterDirectory directory = new ProductionClusterDirectory(RawProcessArguments.path(arguments
                .optionalString("out")
                .orElseThrow(() -> ExitException.badArguments("--out is required, as in: --out prod"))));
        if (directory.exists()) {
            throw new IllegalStateException(
                    directory.root() + " already contains a cluster, and was not changed. To change its"
                            + " members, see: pharos help cluster");
        }
        create(directory.root().toAbsolutePath().normalize(), members, arguments);
        if (members.size() < 3) {
            command.printDiagnostic("warning: a cluster with fewer than three members stops when one of them fails");
        }
        command.out().print(ByteText.ofUnicode(isJson ? json(directory, members) : instructions(directory, members)));
    }

    private static List<MemberAddress> members(RunningCommand command) {
        List<MemberAddress> members = new ArrayList<>();
        for (String text : ServicesContext.positional(command, 1, ClusterOperations.MAX_MEMBERS)) {
            MemberAddress member = MemberAddress.parse(text);
            members.forEach(member::requireCompatible);
            members.add(member);
        }
        return members;
    }

    /** The directory appears atomically, and the rename fails if another command has filled it meanwhile. */
    private static void create(Path out, List<MemberAddress> members, ParsedArguments arguments) throws IOException {
        if (Files.exists(out) && !Arrays.equals(out.toFile().list(), new String[0])) {
            throw new IllegalStateException(out + " exists and is not an empty directory; choose another --out");
        }
        if (out.equals(Path.of("").toAbsolutePath())) {
            throw ExitException.badArguments("--out must not be the working directory; use a name such as prod");
        }
        Path draft = Files.createTempDirectory(
                Files.createDirectories(Objects.requireNonNull(out.getParent())), ".pharos-init");
        try {
            new ProductionClusterDirectory(draft)
                    .create(members, companyCa(arguments), aliases(arguments), backupUrl(arguments));
            PlatformFiles.syncDirectory(draft);
            DurableFiles.rename(draft, out);
        } finally {
            DurableDirectories.remove(draft);
        }
    }

    private static Optional<CertificateAuthority> companyCa(ParsedArguments arguments) {
        Optional<Path> certificate = arguments.optionalString("ca-cert").map(RawProcessArguments::path);
        Optional<Path> key = arguments.optionalString("ca-key").map(RawProcessArguments::path);
        if (certificate.isPresent() != key.isPresent()) {
            throw ExitException.badArguments("--ca-cert and --ca-key must be given together");
        }
        return certificate.map(file -> CertificateAuthority.load(file, key.orElseThrow()));
    }

    private static List<String> aliases(ParsedArguments arguments) {
        List<String> aliases =
                Splitter.on(',').trimResults().omitEmptyStrings().splitToList(arguments.string("aliases"));
        if (!aliases.stream().allMatch(MemberAddress::isHost)) {
            throw ExitException.badArguments(
                    "--aliases must be host names or IP addresses without ports, not " + aliases);
        }
        return aliases;
    }

    private static Optional<String> backupUrl(ParsedArguments arguments) {
        Optional<String> url = arguments.optionalString("backup");
        if (url.isPresent() && !url.get().matches("(s3://)?[\\w./@+=-]+")) {
            throw ExitException.badArguments(
                    "--backup must be s3://BUCKET/PREFIX or a directory, without spaces or quotes");
        }
        return url.map(given -> given.startsWith("s3:")
                ? given
                : Path.of(given).toAbsolutePath().toString());
    }

    private static String instructions(ProductionClusterDirectory directory, List<MemberAddress> members) {
        StringBuilder text = new StringBuilder("Copy each member's directory to its machine, and start all members:\n");
        members.forEach(member -> text.append("  on " + member.host() + ": pharos --config-file "
                + TerminalText.shellWord(directory.root().resolve(member.name()) + "/pharos.yml") + "\n"));
        text.append("Then check the cluster:\n  export PHAROS_CREDENTIALS="
                + TerminalText.shellWord(
                        directory.adminCredentials().toAbsolutePath().toString()) + "\n  pharos cluster status\n");
        if (Files.exists(directory.backup())) {
            text.append("To start the backup, see " + directory.backup()
                    + "/environment. It cannot be restored without encryption.key.\n");
        }
        return text + "Keep " + directory.root()
                + " secret: it contains the CA's key and the password of root. Store a copy of it after"
                + " pharos cluster status has succeeded, because an earlier copy could found the cluster again.\n";
    }

    private static String json(ProductionClusterDirectory directory, List<MemberAddress> members) {
        JsonObject directories = new JsonObject();
        members.forEach(member -> directories.addProperty(
                member.name(), directory.root().resolve(member.name()).toString()));
        JsonObject json = new JsonObject();
        json.addProperty("credentials", directory.adminCredentials().toString());
        json.add("members", directories);
        return json + "\n";
    }
}
