import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.Writer;
import java.nio.channels.FileChannel;
import java.nio.charset.Charset;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Builds the programs of a source tree into {@code target/distribution}, if they are missing or older than the sources.
 * The launchers of all systems run this file with the JDK's source launcher, so it can use nothing but the JDK.
 *
 * <p>The arguments are the root of the tree, the name of the program for messages, its module, and optionally the jar
 * that the launcher would use. The exit status is 0 if there is a jar to start.
 */
record BuildSourceTree(Path root, String tool, String module) {
    private static final boolean IS_WINDOWS = File.separatorChar == '\\';
    private static final String ALL_PROGRAMS = "server,cli,haproxy-template,agent,samples";
    private static final Pattern MODULE = Pattern.compile("] Building (.*) \\S+ +\\[(\\d+)/(\\d+)]$");
    private static final int SHOWN_LINES = 20;

    /** A larger initial heap saves garbage collections. Huge pages save page faults, but exist only on Linux. */
    private static final String MAVEN_TUNING =
            "-XX:+IgnoreUnrecognizedVMOptions -XX:+UseTransparentHugePages -XX:InitialRAMPercentage=6 ";

    public static void main(String[] arguments) throws InterruptedException {
        BuildSourceTree tree = new BuildSourceTree(Path.of(arguments[0]), arguments[1], arguments[2]);
        try {
            System.exit(tree.run(Stream.of(arguments).skip(3).map(Path::of).toList()) ? 0 : 1);
        } catch (IOException failure) {
            tree.say("cannot build: " + failure);
            System.exit(1);
        }
    }

    private void say(String text) {
        System.err.println(tool + ": " + text);
    }

    private Path target(String name) {
        return root.resolve("target").resolve(name);
    }

    /** Concurrent starts wait for the first one, even if they start different programs. */
    private boolean run(List<Path> otherJars) throws IOException, InterruptedException {
        Files.createDirectories(root.resolve("target"));
        try (FileChannel lock =
                FileChannel.open(target("maven.lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            if (lock.tryLock() == null) {
                lock.lock();
            }
            Optional<Long> built = Stream.concat(jarsOf(module).stream(), otherJars.stream())
                    .map(jar -> jar.toFile().lastModified())
                    .max(Comparator.naturalOrder());
            if (built.isEmpty()) {
                return build("building from source, which takes about a minute");
            }
            rebuildIfOlder(built.get());
            return true;
        }
    }

    private List<Path> jarsOf(String name) throws IOException {
        return list(target("distribution/lib"), "pharos-" + name + "-*.jar");
    }

    /** A mistake in the sources must not keep a user from stopping a cluster, nor cost a build at each start. */
    private void rebuildIfOlder(long builtMillis) throws IOException, InterruptedException {
        Path failed = target("failed");
        // The clock of a file system may differ from that of this machine.
        FileTime now = Files.getLastModifiedTime(Files.writeString(target("now"), "now"));
        long changed = newestSource(now.toMillis());
        if (changed <= builtMillis) {
            return;
        }
        boolean hasFailed = changed <= failed.toFile().lastModified();
        if (!hasFailed && isInUse()) {
            say("the sources have changed; using the last build until its running programs have ended");
        } else if (hasFailed || !build("the sources have changed; rebuilding")) {
            Files.setLastModifiedTime(Files.writeString(failed, ""), now);
            say("the changed sources cannot be built (see " + target("build.log") + "); using the last build");
        }
    }

    /** Windows cannot rename the directory of a running program. */
    private boolean isInUse() throws IOException {
        Path installed = target("distribution");
        if (!IS_WINDOWS || !Files.exists(installed)) {
            return false;
        }
        Path trial = target("distribution.old");
        remove(trial);
        if (!installed.toFile().renameTo(trial.toFile())) {
            return true;
        }
        Files.move(trial, installed);
        return false;
    }

    /** Ignores files from the future, which would be newer than every build. */
    private long newestSource(long nowMillis) throws IOException {
        List<Path> modules = new ArrayList<>(List.of(root, root.resolve("testing/failpoints")));
        modules.addAll(list(root, "*"));
        modules.addAll(list(root.resolve("common"), "*"));
        long newest = 0;
        for (Path directory : modules) {
            for (Path source : List.of(directory.resolve("pom.xml"), directory.resolve("src/main"))) {
                for (Path file : walk(source)) {
                    long modified = file.toFile().lastModified();
                    newest = modified <= nowMillis ? Math.max(newest, modified) : newest;
                }
            }
        }
        return newest;
    }

    /**
     * A member needs only the server, and any other program almost all modules. The build replaces the previous one, so
     * it includes the tools if that one did. On Windows, they could not be added beside a running member.
     */
    private boolean build(String reason) throws IOException, InterruptedException {
        Optional<Path> maven = findProgram(IS_WINDOWS ? "mvn.cmd" : "mvn");
        if (maven.isEmpty()) {
            say("cannot build, because Maven (mvn) is not in PATH: install it (on Debian, with 'apt-get install maven')");
            return false;
        }
        String modules = module.equals("server") && jarsOf("cli").isEmpty() && !IS_WINDOWS ? "server" : ALL_PROGRAMS;
        say(reason);
        Path unfinished = target("unfinished");
        if (Files.exists(unfinished)) {
            removeUnfinishedOutput();
        }
        FileTime start = Files.getLastModifiedTime(Files.writeString(unfinished, "unfinished"));
        if (!runMaven(maven.get(), modules)) {
            showErrors();
            return false;
        }
        install(modules, start);
        Files.delete(unfinished);
        return true;
    }

    private static Optional<Path> findProgram(String name) {
        return Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
                .map(directory -> new File(directory.replace("\"", ""), name))
                .filter(file -> file.isFile() && file.canExecute())
                .map(File::toPath)
                .findFirst();
    }

    /** An interrupted build may leave incomplete classes. */
    private void removeUnfinishedOutput() throws IOException {
        for (Path directory : list(root, "*")) {
            remove(directory.resolve("target/quick"));
            for (Path nested : list(directory, "*")) {
                remove(nested.resolve("target/quick"));
            }
        }
    }

    /** Writes Maven's output to the log, and prints a line for each module. */
    private boolean runMaven(Path maven, String modules) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(
                        maven.toString(),
                        "-B",
                        "-Dstyle.color=never",
                        "-Pquick",
                        "-Dpharos.programsOnly",
                        "-Dgit.commit.id.abbrev=" + commit(),
                        "-pl",
                        modules,
                        "package")
                .directory(root.toFile())
                .redirectErrorStream(true);
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().merge("MAVEN_OPTS", MAVEN_TUNING, (own, tuning) -> tuning + own);
        Process process = builder.start();
        process.getOutputStream().close();
        boolean isDownloading = false;
        try (BufferedReader output = process.inputReader();
                Writer log = Files.newBufferedWriter(target("build.log"))) {
            for (String line = output.readLine(); line != null; line = output.readLine()) {
                log.append(line).append('\n').flush();
                Matcher building = MODULE.matcher(line);
                if (building.find()) {
                    say("  " + building.group(2) + " of " + building.group(3) + ": " + building.group(1));
                } else if (line.contains("Downloading from ") && !isDownloading) {
                    say("  downloading libraries");
                    isDownloading = true;
                }
            }
        }
        return process.waitFor() == 0;
    }

    /** Returns nothing without Git, and for a tree that merely lies inside another repository. */
    private String commit() {
        if (!Files.exists(root.resolve(".git"))) {
            return "";
        }
        try {
            Process git = new ProcessBuilder("git", "describe", "--always", "--dirty", "--exclude=*")
                    .directory(root.toFile())
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            return new String(git.getInputStream().readAllBytes(), Charset.defaultCharset()).strip();
        } catch (IOException missing) {
            return "";
        }
    }

    private void showErrors() throws IOException {
        List<String> lines = Files.readAllLines(target("build.log"));
        List<String> errors = lines.stream().filter(line -> line.startsWith("[ERROR]")).toList();
        (errors.isEmpty() ? lines.subList(Math.max(0, lines.size() - SHOWN_LINES), lines.size()) : errors)
                .stream().limit(SHOWN_LINES).forEach(System.err::println);
        say("the build failed; its output is in " + target("build.log"));
    }

    /** Installs all programs together. It never changes a file of a running program. */
    private void install(String modules, FileTime start) throws IOException {
        Path fresh = target("distribution.new");
        remove(fresh);
        Path libraries = Files.createDirectories(fresh.resolve("lib"));
        for (String name : modules.split(",")) {
            for (Path home : list(root.resolve(name).resolve("target/quick"), "*")) {
                for (Path jar : list(home.resolve("lib"), "*")) {
                    Files.move(jar, libraries.resolve(jar.getFileName()), StandardCopyOption.REPLACE_EXISTING);
                }
                // Two modules contain the same native libraries.
                if (Files.isDirectory(home.resolve("native")) && !Files.exists(fresh.resolve("native"))) {
                    Files.move(home.resolve("native"), fresh.resolve("native"));
                }
            }
        }
        // A source that has changed during the build must count as newer.
        for (Path jar : list(libraries, "pharos-*.jar")) {
            Files.setLastModifiedTime(jar, start);
        }
        Path installed = target("distribution");
        Path former = target("distribution.old");
        remove(former);
        if (Files.exists(installed)) {
            Files.move(installed, former);
        }
        Files.move(fresh, installed);
        remove(former);
    }

    private static List<Path> list(Path directory, String pattern) throws IOException {
        List<Path> entries = new ArrayList<>();
        if (Files.isDirectory(directory) && Files.isReadable(directory)) {
            try (DirectoryStream<Path> stream = Files.newDirectoryStream(directory, pattern)) {
                stream.forEach(entries::add);
            }
        }
        return entries;
    }

    private static List<Path> walk(Path start) throws IOException {
        if (!Files.exists(start)) {
            return List.of();
        }
        try (Stream<Path> tree = Files.walk(start)) {
            return tree.toList();
        }
    }

    private static void remove(Path directory) throws IOException {
        for (Path path : walk(directory).stream().sorted(Comparator.reverseOrder()).toList()) {
            Files.delete(path);
        }
    }
}
