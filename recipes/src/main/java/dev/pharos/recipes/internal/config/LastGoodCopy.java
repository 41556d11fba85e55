package dev.pharos.recipes.internal.config;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.pharos.formats.internal.config.ConfigEntry;
import dev.pharos.formats.internal.config.ConfigMarker;
import dev.pharos.formats.internal.config.ConfigVersion;
import dev.pharos.wire.internal.DurableFiles;
import dev.pharos.wire.value.Bytes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The configuration that a program has last accepted, as it is kept on disk.
 *
 * @param scopes the prefixes of the single keys of its scopes
 * @param revision the last one at which it was the cluster's
 * @param refused the hashes of the keys of a later change that the program has refused; empty for a deletion
 */
record LastGoodCopy(
        List<String> scopes,
        SortedMap<String, ConfigEntry> files,
        long revision,
        Instant time,
        Map<String, String> refused) {
    boolean covers(List<ConfigScope> wanted) {
        return wanted.stream().map(ConfigScope::singles).allMatch(scopes::contains);
    }

    /** Returns the same copy, which notes how some other files differ from it. */
    LastGoodCopy refusing(Map<String, ConfigEntry> others) {
        Map<String, String> hashes = new TreeMap<>();
        ConfigVersion.differences(ConfigEntry.values(files), ConfigEntry.values(others))
                .forEach(key -> hashes.put(key, ConfigEntry.hash(others, key)));
        return new LastGoodCopy(scopes, files, revision, time, hashes);
    }

    /** Only the owner may read the file, because configuration has secrets. */
    void save(Path file) throws IOException {
        JsonArray prefixes = new JsonArray();
        scopes.forEach(prefixes::add);
        JsonObject contents = new JsonObject();
        files.forEach((key, entry) -> contents.addProperty(
                key,
                entry.revision() + " "
                        + Base64.getEncoder().encodeToString(entry.value().toByteArray())));
        JsonObject hashes = new JsonObject();
        refused.forEach(hashes::addProperty);
        JsonObject json = new JsonObject();
        json.add("scopes", prefixes);
        json.add("files", contents);
        json.addProperty("revision", revision);
        json.addProperty("time", time.toString());
        json.add("refused", hashes);
        Files.createDirectories(file.toAbsolutePath().resolveSibling("."));
        FileAttribute<?>[] permissions =
                file.getFileSystem().supportedFileAttributeViews().contains("posix")
                        ? new FileAttribute<?>[] {
                            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"))
                        }
                        : new FileAttribute<?>[0];
        // The instances on one machine share the file.
        Path own = file.resolveSibling(file.getFileName() + "." + ConfigMarker.newToken());
        DurableFiles.replace(own, out -> out.write(json.toString().getBytes(StandardCharsets.UTF_8)), permissions);
        DurableFiles.rename(own, file);
    }

    static Optional<LastGoodCopy> load(Path file) throws IOException {
        try {
            JsonObject json = JsonParser.parseString(Files.readString(file)).getAsJsonObject();
            SortedMap<String, ConfigEntry> files = new TreeMap<>();
            json.getAsJsonObject("files").asMap().forEach((key, text) -> {
                String[] parts = text.getAsString().split(" ", 2);
                files.put(
                        key,
                        new ConfigEntry(
                                Bytes.copyOf(Base64.getDecoder().decode(parts[1])), Long.parseLong(parts[0]), false));
            });
            Map<String, String> refused = new TreeMap<>();
            json.getAsJsonObject("refused").asMap().forEach((key, hash) -> refused.put(key, hash.getAsString()));
            return Optional.of(new LastGoodCopy(
                    json.getAsJsonArray("scopes").asList().stream()
                            .map(JsonElement::getAsString)
                            .toList(),
                    files,
                    json.get("revision").getAsLong(),
                    Instant.parse(json.get("time").getAsString()),
                    refused));
        } catch (NoSuchFileException missing) {
            return Optional.empty();
        } catch (RuntimeException malformed) {
            throw new IOException("it is damaged", malformed);
        }
    }
}
