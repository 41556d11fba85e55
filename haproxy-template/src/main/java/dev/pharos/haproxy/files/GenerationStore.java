package dev.pharos.haproxy.files;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonParseException;
import dev.pharos.wire.internal.platform.PlatformFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Stores the last generations, each in its own directory:
 *
 * <pre>
 *   000042/about.json    time, revision, result, and the paths of the files
 *   000042/0, 1, ...     the files
 * </pre>
 *
 * <p>Not thread-safe.
 */
public final class GenerationStore {
    private static final Gson JSON =
            new GsonBuilder().setPrettyPrinting().disableHtmlEscaping().create();
    private static final String ABOUT = "about.json";

    private final Path directory;
    private final int kept;

    /** @param kept how many generations are kept; the oldest ones are deleted first */
    GenerationStore(Path directory, int kept) {
        this.directory = directory;
        this.kept = kept;
    }

    /** The content of {@code about.json}. */
    private record Metadata(String at, long revision, String story, List<String> files) {}

    /** Returns all generations, the newest one first. Unreadable ones are skipped. */
    public List<Generation> all() {
        return numbers().stream().map(this::find).flatMap(Optional::stream).toList();
    }

    public Optional<Generation> newest() {
        return numbers().stream().map(this::find).flatMap(Optional::stream).findFirst();
    }

    /** Returns the numbers of all generations, the newest one first. */
    public List<Long> numbers() {
        try (Stream<Path> inside = Files.list(directory)) {
            return inside.map(one -> one.getFileName().toString())
                    .filter(name -> name.matches("\\d{1,18}"))
                    .map(Long::valueOf)
                    .sorted(Comparator.reverseOrder())
                    .toList();
        } catch (IOException none) {
            return List.of();
        }
    }

    /** Returns a generation; empty if it was deleted or is unreadable. */
    public Optional<Generation> find(long number) {
        Path place = place(number);
        try {
            Metadata metadata = JSON.fromJson(Files.readString(place.resolve(ABOUT)), Metadata.class);
            List<TextFile> files = new ArrayList<>();
            for (String path : metadata.files()) {
                files.add(new TextFile(Path.of(path), Files.readString(place.resolve("" + files.size()))));
            }
            return Optional.of(
                    new Generation(number, Instant.parse(metadata.at()), metadata.revision(), metadata.story(), files));
        } catch (IOException | JsonParseException | NullPointerException unreadable) {
            return Optional.empty();
        }
    }

    private Path place(long number) {
        return directory.resolve("%06d".formatted(number));
    }

    /** Stores a new generation, deletes those above the limit, and returns the new one with its number. */
    public Generation add(long revision, String story, List<TextFile> files) throws IOException {
        long number = numbers().stream().findFirst().orElse(0L) + 1;
        Generation next = new Generation(number, Instant.now(), revision, story, files);
        Path aside = directory.resolve("new");
        delete(aside);
        Files.createDirectories(aside);
        for (int i = 0; i < files.size(); i++) {
            Files.writeString(aside.resolve("" + i), files.get(i).text());
        }
        List<String> paths = files.stream().map(file -> file.path().toString()).toList();
        Files.writeString(
                aside.resolve(ABOUT), JSON.toJson(new Metadata(next.at().toString(), revision, story, paths)));
        PlatformFiles.rename(aside, place(number));
        for (long old : numbers().stream().skip(kept).toList()) {
            delete(place(old));
        }
        return next;
    }

    private static void delete(Path directory) throws IOException {
        if (Files.exists(directory)) {
            try (Stream<Path> all = Files.walk(directory)) {
                for (Path one : all.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(one);
                }
            }
        }
    }

    /**
     * A set of files that were written together.
     *
     * @param number counted from 1
     * @param revision the revision of the registry
     * @param story how the files were applied, or why they were rejected
     */
    public record Generation(long number, Instant at, long revision, String story, List<TextFile> files) {
        public Generation {
            files = List.copyOf(files);
        }
    }
}
