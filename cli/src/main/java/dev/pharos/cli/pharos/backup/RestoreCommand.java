package dev.pharos.cli.pharos.backup;

import com.google.gson.JsonObject;
import dev.pharos.cli.frame.Command;
import dev.pharos.cli.frame.CommandSyntax;
import dev.pharos.cli.frame.CommonFlags;
import dev.pharos.cli.frame.Flag;
import dev.pharos.cli.frame.ParsedArguments;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.cli.pharos.services.ServicesContext;
import dev.pharos.kvstore.cluster.InitialCluster;
import dev.pharos.kvstore.datadir.DataDir;
import dev.pharos.recovery.archive.WorkDirectory;
import dev.pharos.recovery.backup.NewCluster;
import dev.pharos.recovery.backup.RestorePlan;
import dev.pharos.recovery.backup.StoreImage;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.process.RawProcessArguments;
import dev.pharos.runtime.text.ByteText;
import dev.pharos.runtime.text.JsonBuilder;
import dev.pharos.runtime.text.TerminalText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.stream.Stream;

/** {@code pharos restore}: builds the data directories of a member or a cluster from a backup. */
public final class RestoreCommand implements Command {
    @Override
    public CommandSyntax syntax() {
        return new CommandSyntax(
                "",
                "--from BACKUP [--to POINT]",
                """
                Builds the data directory of a member, or of each member of a cluster, from a backup
                Needs no running cluster and overwrites nothing. Stop the old members before you start the new ones.
                For example: pharos restore --from /backups --to 10m --data-dir /var/lib/pharos
                For a local "pharos cluster", use "pharos cluster restore". See docs/operate/recovery.md.""",
                BackupCommands.FROM,
                BackupCommands.TO_MOMENT,
                BackupCommands.KEY_FILE,
                BackupCommands.COUNTERS,
                BackupCommands.USERS,
                BackupCommands.LEASE_WAIT,
                Flag.string("data-dir", "restored", "new data directory; for several members, the parent directory"),
                Flag.string("wal-dir", "", "separate, empty WAL directory, if you restore a single member"),
                Flag.string("name", "default", "member name, if you restore a single member"),
                Flag.string("initial-advertise-peer-urls", "http://localhost:2380", "peer URLs of a single member"),
                Flag.string(
                        "initial-cluster",
                        "",
                        "all members as NAME=PEER-URL,...; replaces --name and --initial-advertise-peer-urls"));
    }

    @Override
    public void run(RunningCommand command) throws IOException, InterruptedException {
        ServicesContext.positional(command, 0, 0);
        ParsedArguments arguments = command.arguments();
        boolean isJson = CommonFlags.isJsonOutput(arguments);
        String members = members(arguments);
        Map<String, Path> dirs = dataDirs(arguments, members);
        Optional<Path> walDir = arguments.optionalString("wal-dir").map(RawProcessArguments::path);
        if (walDir.isPresent() && dirs.size() > 1) {
            throw ExitException.badArguments(
                    "--wal-dir requires a single member; omit it, and move each member/wal directory afterwards");
        }
        dirs.values().forEach(dir -> requireUnused(DataDir.at(dir, walDir)));
        try (WorkDirectory work = WorkDirectory.create(command.processContext().environment())) {
            RestorePlan plan = BackupCommands.planRestore(command, BackupCommands.required(command, "from"), work);
            StoreImage image = plan.image();
            NewCluster cluster = NewCluster.of(plan, work, command.progress());
            for (Map.Entry<String, Path> dir : dirs.entrySet()) {
                cluster.writeMember(dir.getValue(), walDir, dir.getKey(), members, command.progress());
            }
            command.out()
                    .print(ByteText.ofUnicode(
                            isJson ? json(image, cluster, dirs) : text(image, cluster, dirs, members)));
        }
    }

    private static String members(ParsedArguments arguments) {
        String single = arguments
                .string("initial-advertise-peer-urls")
                .replaceAll("(^|,)", "$1" + Matcher.quoteReplacement(arguments.string("name")) + "=");
        String members =
                ByteText.toUnicode(arguments.optionalString("initial-cluster").orElse(single));
        if (!Stream.of(members.split(",", -1)).allMatch(member -> member.matches("[^=]+=\\w+://.+"))) {
            throw ExitException.badArguments(
                    "each member needs a name and a peer URL, as in m1=https://10.0.0.1:2380; got " + members);
        }
        return members;
    }

    private static Map<String, Path> dataDirs(ParsedArguments arguments, String members) {
        Path root = RawProcessArguments.path(arguments.string("data-dir"));
        Set<String> names = ExitException.checkingArguments(() -> InitialCluster.parse(members))
                .members()
                .keySet();
        if (names.size() > 1 && arguments.isSet("name")) {
            throw ExitException.badArguments(
                    "omit --name: all members must be restored in one run, so that they get the same revision and"
                            + " leases. Run the command once, and copy each member's directory to its machine");
        }
        Map<String, Path> dirs = new TreeMap<>();
        names.forEach(name -> dirs.put(name, names.size() == 1 ? root : root.resolve(name)));
        return dirs;
    }

    private static void requireUnused(DataDir dir) {
        for (Path used : List.of(dir.member(), dir.log())) {
            String[] content = used.toFile().list((parent, name) -> !name.equals("lost+found"));
            if (content != null && content.length > 0) {
                throw new IllegalStateException(
                        used + " already contains member data; move the data away, or choose another directory");
            }
        }
    }

    private static String text(StoreImage image, NewCluster cluster, Map<String, Path> dirs, String members) {
        StringBuilder text =
                new StringBuilder("Restored " + TerminalText.count(cluster.keys(), "key") + " as of " + image + ".\n");
        text.append(cluster.consequences()).append("Stop all members of the old cluster. Then ");
        text.append(
                dirs.size() == 1 ? "start this member" : "copy each directory to its machine and start the members");
        text.append(", adding your address and TLS flags, and --wal-dir if you specified it:\n");
        dirs.forEach((name, dir) -> text.append("  pharos --name " + name + " --data-dir " + dir
                + " --initial-advertise-peer-urls " + NewCluster.peerUrls(members, name) + "\n"));
        text.append(
                "If the cluster was created by pharos init, make each directory the \"data\" directory of its member,"
                        + " and start the member with its pharos.yml instead.\n");
        return text + (dirs.size() == 1 ? NewCluster.howToGrow(members) : "");
    }

    private static String json(StoreImage image, NewCluster cluster, Map<String, Path> dirs) {
        JsonObject json = image.toJson();
        json.addProperty("newRevision", cluster.revision());
        json.addProperty("keys", cluster.keys());
        json.addProperty("leaseWaitSeconds", cluster.leaseWait().toSeconds());
        json.add("remarks", JsonBuilder.toJson(cluster.remarks()));
        JsonObject paths = new JsonObject();
        dirs.forEach((name, dir) -> paths.addProperty(name, dir.toString()));
        json.add("dataDirs", paths);
        return json + "\n";
    }
}
