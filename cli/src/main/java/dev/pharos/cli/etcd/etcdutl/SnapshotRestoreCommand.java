package dev.pharos.cli.etcd.etcdutl;

import dev.pharos.cli.frame.Flag;
import dev.pharos.cli.frame.ParsedArguments;
import dev.pharos.recovery.datadir.SnapshotRestore;
import dev.pharos.recovery.datadir.SnapshotRestore.RestoreOptions;
import dev.pharos.recovery.datadir.SnapshotRestore.RestoreOptions.HashCheck;
import dev.pharos.recovery.datadir.ToolLog;
import dev.pharos.runtime.process.ExitException;

/** {@code snapshot restore}: creates a member's data directory from a snapshot. */
final class SnapshotRestoreCommand {
    private static final String DATA_DIR = "data-dir";
    private static final String WAL_DIR = "wal-dir";
    private static final String NAME = "name";
    private static final String CLUSTER = "initial-cluster";
    private static final String TOKEN = "initial-cluster-token";
    private static final String PEER_URLS = "initial-advertise-peer-urls";
    private static final String SKIP_HASH_CHECK = "skip-hash-check";
    private static final String MAP_SIZE = "initial-memory-map-size";
    private static final String BUMP_REVISION = "bump-revision";
    private static final String MARK_COMPACTED = "mark-compacted";
    private static final long DEFAULT_MAP_SIZE = 10L << 30;

    private SnapshotRestoreCommand() {}

    static EtcdutlCommand create() {
        return EtcdutlCommand.of(
                "snapshot restore",
                "<filename> --data-dir {output dir} [options] [flags]",
                "Restores an etcd member snapshot to an etcd directory",
                SnapshotRestoreCommand::run,
                Flag.string(DATA_DIR, "", "Path to the output data directory"),
                Flag.string(WAL_DIR, "", "Path to the WAL directory (use --data-dir if none given)"),
                Flag.string(
                        CLUSTER,
                        "default=http://localhost:2380",
                        "Initial cluster configuration for restore bootstrap"),
                Flag.string(
                        TOKEN, "etcd-cluster", "Initial cluster token for the etcd cluster during restore bootstrap"),
                Flag.string(
                        PEER_URLS,
                        "http://localhost:2380",
                        "List of this member's peer URLs to advertise to the rest of the cluster"),
                Flag.string(NAME, "default", "Human-readable name for this member"),
                Flag.bool(
                        SKIP_HASH_CHECK,
                        "Ignore snapshot integrity hash value (required if copied from data directory)"),
                Flag.unsigned(
                        MAP_SIZE,
                        Long.toString(DEFAULT_MAP_SIZE),
                        "Initial memory map size of the database in bytes. It uses the default value if not defined"
                                + " or defined to 0"),
                Flag.unsigned(BUMP_REVISION, "0", "How much to increase the latest revision after restore"),
                Flag.bool(
                        MARK_COMPACTED,
                        "Mark the latest revision after restore as the point of scheduled compaction (required if"
                                + " --bump-revision > 0, disallowed otherwise)"));
    }

    private static void run(ParsedArguments arguments, ToolContext context) {
        if (arguments.positional().size() != 1) {
            throw ExitException.badArguments("snapshot restore requires exactly one argument");
        }
        long bump = arguments.unsigned(BUMP_REVISION);
        if ((bump != 0) != arguments.isTrue(MARK_COMPACTED)) {
            throw ExitException.badArguments("--mark-compacted required if --revision-bump > 0");
        }
        if (bump < 0) {
            throw ExitException.badArguments("--bump-revision " + Long.toUnsignedString(bump)
                    + " is too large; the maximum is " + Long.MAX_VALUE);
        }
        RestoreOptions options = new RestoreOptions(
                ToolContext.path(arguments.optionalString(DATA_DIR).orElse(arguments.string(NAME) + ".etcd")),
                arguments.optionalString(WAL_DIR).map(ToolContext::path),
                arguments.string(NAME),
                arguments.string(CLUSTER),
                arguments.string(TOKEN),
                arguments.string(PEER_URLS),
                arguments.isTrue(SKIP_HASH_CHECK) ? HashCheck.SKIPPED : HashCheck.REQUIRED,
                new RestoreOptions.Numbers(bump, arguments.unsigned(MAP_SIZE)));
        SnapshotRestore.run(
                ToolContext.path(arguments.positional().get(0)), options, context.log(), context.progress());
        if (bump == 0) {
            context.log()
                    .warn(
                            "snapshot/restore",
                            "revisions go back to the snapshot's revision: fencing tokens repeat,"
                                    + " and running watches miss changes; use `pharos restore` to avoid this",
                            new ToolLog.Fields());
        }
    }
}
