package dev.pharos.cli.etcd.etcdutl;

import dev.pharos.cli.frame.output.BoxTable;
import dev.pharos.kvstore.mvcc.KeyValueHash;
import dev.pharos.recovery.datadir.SnapshotStatusReader.SnapshotStatus;
import dev.pharos.runtime.process.ExitCode;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.text.EtcdNumberFormat;
import dev.pharos.runtime.text.JsonText;
import java.util.List;
import java.util.Locale;

/** An output format of {@code etcdutl}, as named by {@code --write-out}. */
enum EtcdutlFormat {
    SIMPLE,
    JSON,
    FIELDS,
    TABLE,
    /** Exists, but doesn't support any of these results. */
    PROTOBUF;

    private static final List<String> STATUS_HEAD = List.of("HASH", "REVISION", "TOTAL KEYS", "TOTAL SIZE", "VERSION");
    private static final List<String> HASH_HEAD = List.of("HASH", "HASH REVISION", "COMPACT REVISION");

    /**
     * Returns the format with this name.
     *
     * @throws ExitException if there is no such format
     */
    static EtcdutlFormat named(String name) {
        return switch (name) {
            case "simple" -> SIMPLE;
            case "json" -> JSON;
            case "fields" -> FIELDS;
            case "table" -> TABLE;
            case "protobuf" -> PROTOBUF;
            default -> throw new ExitException(ExitCode.BAD_FEATURE, "unsupported output format");
        };
    }

    /**
     * Formats the status of a snapshot.
     *
     * @throws ExitException if the format doesn't support this result
     */
    String status(SnapshotStatus status) {
        return switch (this) {
            case SIMPLE -> String.join(", ", cells(status)) + "\n";
            case TABLE -> BoxTable.of(STATUS_HEAD, List.of(cells(status)));
            case JSON -> {
                JsonText json = new JsonText().open('{');
                json.name("hash").number(Integer.toUnsignedLong(status.hash()));
                json.name("revision").number(status.revision());
                json.name("totalKey").number(status.totalKeys());
                json.name("totalSize").number(status.totalBytes());
                yield json.name("version").string(status.version()).close('}') + "\n";
            }
            case FIELDS ->
                field("Hash", Integer.toUnsignedString(status.hash()))
                        + field("Revision", status.revision())
                        + field("Keys", status.totalKeys())
                        + field("Size", status.totalBytes())
                        + field("Version", status.version());
            case PROTOBUF -> throw unsupported();
        };
    }

    private static List<String> cells(SnapshotStatus status) {
        return List.of(
                EtcdNumberFormat.hex(Integer.toUnsignedLong(status.hash())),
                Long.toString(status.revision()),
                Long.toString(status.totalKeys()),
                EtcdNumberFormat.size(status.totalBytes()),
                status.version());
    }

    /**
     * Formats the hash of the keys.
     *
     * @throws ExitException if the format doesn't support this result
     */
    String hash(KeyValueHash hash) {
        return switch (this) {
            case SIMPLE -> String.join(", ", cells(hash)) + "\n";
            case TABLE -> BoxTable.of(HASH_HEAD, List.of(cells(hash)));
            case JSON -> {
                JsonText json = new JsonText().open('{');
                json.name("hash").number(Integer.toUnsignedLong(hash.hash()));
                json.name("hashRevision").number(hash.revision());
                yield json.name("compactRevision")
                                .number(hash.compactRevision())
                                .close('}') + "\n";
            }
            case FIELDS ->
                field("Hash", Integer.toUnsignedString(hash.hash()))
                        + field("Hash revision", hash.revision())
                        + field("Compact revision", hash.compactRevision());
            case PROTOBUF -> throw unsupported();
        };
    }

    private static List<String> cells(KeyValueHash hash) {
        return List.of(
                Integer.toUnsignedString(hash.hash()),
                Long.toString(hash.revision()),
                Long.toString(hash.compactRevision()));
    }

    private static String field(String name, Object value) {
        return "\"" + name + "\" : " + value + "\n";
    }

    private ExitException unsupported() {
        return new ExitException(
                ExitCode.BAD_FEATURE, name().toLowerCase(Locale.ROOT) + " not supported as output format");
    }
}
