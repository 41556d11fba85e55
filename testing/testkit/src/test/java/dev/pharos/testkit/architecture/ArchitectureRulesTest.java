package dev.pharos.testkit.architecture;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.assertj.core.api.AbstractThrowableAssert;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that each rule fails on example classes or sources that break it, and that a correct module passes. */
class ArchitectureRulesTest {
    private static final String PLANTED = "dev.pharos.testkit.architecture.planted.";

    private static final PackageMap TIDY =
            PackageMap.of(PLANTED + "tidy").allow("low").allow("high", "low");

    private static final String PAGE = """
            /** Words. */
            package low;
            """;

    @TempDir
    private Path sources;

    @Test
    void a_tidy_module_passes() throws IOException {
        write("low/package-info.java", PAGE);
        write("low/Word.java", "package low;");

        assertThatCode(() -> ArchitectureRules.of(TIDY).pure("low", "high").check(module(TIDY)))
                .doesNotThrowAnyException();
    }

    @Test
    void a_module_without_classes_fails() {
        PackageMap mistyped = PackageMap.of(PLANTED + "tydi").allow("low");

        assertBroken(ArchitectureRules.of(mistyped), mistyped).hasMessageContaining("no class found");
    }

    @Test
    void an_internal_type_in_a_public_signature_fails() {
        PackageMap map = PackageMap.of(PLANTED + "leak").layers("internal.*", PackageMap.ENTRANCE);

        assertBroken(ArchitectureRules.of(map).publicApi(), map)
                .hasMessageContaining("Tap.pipes() names " + PLANTED + "leak.internal.Pipe")
                .hasMessageNotContaining("in the map");
    }

    @Test
    void a_cycle_fails() {
        PackageMap map = PackageMap.of(PLANTED + "knot").allow("left").allow("right", "left");

        assertBroken(ArchitectureRules.of(map), map)
                .hasMessageContaining("packages form no cycle")
                .hasMessageContaining("Cycle detected");
    }

    @Test
    void a_use_outside_the_map_fails() {
        PackageMap map = PackageMap.of(PLANTED + "stray")
                .allow("low")
                .allow("middle", "low")
                .allow("high", "middle");

        assertBroken(ArchitectureRules.of(map), map)
                .hasMessageContaining("uses only what the map allows")
                .hasMessageContaining("stray.high.Top")
                .hasMessageContaining("stray.low.Bottom");
    }

    @Test
    void a_package_missing_in_the_map_fails() {
        PackageMap map = PackageMap.of(PLANTED + "stray").allow("low").allow("middle", "low");

        assertBroken(ArchitectureRules.of(map), map).hasMessageContaining("stray.high is not in the map");
    }

    @Test
    void a_package_that_exists_only_in_the_map_fails() {
        PackageMap map = TIDY.allow("gone");

        assertBroken(ArchitectureRules.of(map), map).hasMessageContaining("tidy.gone is in the map but holds no class");
    }

    @Test
    void a_side_effect_in_a_pure_package_fails() {
        PackageMap map =
                PackageMap.of(PLANTED + "impure").allow("clock").allow("shell").allow("core", "clock", "shell");

        assertBroken(ArchitectureRules.of(map).pure("core").trusted("clock"), map)
                .hasMessageContaining("pure packages touch no thread")
                .hasMessageContaining("java.lang.System.nanoTime()")
                .hasMessageContaining("java.lang.System.currentTimeMillis()")
                .hasMessageContaining("java.lang.Thread.<init>")
                .hasMessageContaining("java.lang.ProcessHandle$Info")
                .hasMessageContaining("java.util.concurrent.atomic.AtomicLong")
                .hasMessageContaining("java.nio.file.Path")
                .hasMessageContaining("java.util.Random.<init>()")
                .hasMessageContaining("java.util.UUID.randomUUID()")
                .hasMessageContaining("java.util.Collections.shuffle(java.util.List)")
                .hasMessageContaining("impure.shell.Shell")
                .hasMessageNotContaining("impure.clock.Clock");
    }

    @Test
    void a_pure_package_that_is_not_in_the_map_fails() {
        assertBroken(ArchitectureRules.of(TIDY).pure("gone"), TIDY)
                .hasMessageContaining("'gone' is called pure or trusted but is not in the map");
    }

    @Test
    void a_meaningless_name_fails() {
        PackageMap map = PackageMap.of(PLANTED + "names").allow("util").allow(PackageMap.ENTRANCE);

        assertBroken(ArchitectureRules.of(map), map)
                .hasMessageContaining("a name that fits anything")
                .hasMessageContaining("names.LeaseManager\n")
                .hasMessageContaining("names.LeaseManager$StoreImpl")
                .hasMessageContaining("names.util.Plain");
    }

    @Test
    void a_name_that_occurs_twice_fails() throws IOException {
        write("low/package-info.java", PAGE);
        write("low/Word.java", "package low;");
        write("high/Word.java", "package high;");

        assertBroken(ArchitectureRules.of(TIDY), TIDY)
                .hasMessageContaining("a simple class name occurs once in a module")
                .hasMessageContaining("high/Word.java and low/Word.java");
    }

    @Test
    void an_exception_with_another_name_fails() {
        PackageMap map = PackageMap.of(PLANTED + "names").allow("util").allow(PackageMap.ENTRANCE);

        assertBroken(ArchitectureRules.of(map), map)
                .hasMessageContaining("the names of exceptions end in Exception")
                .hasMessageContaining("names.LeaseLost");
    }

    @Test
    void a_package_without_its_page_fails() throws IOException {
        write("low/Word.java", "package low;");

        assertBroken(ArchitectureRules.of(TIDY), TIDY).hasMessageContaining("low/package-info.java is missing");
    }

    @Test
    void a_page_without_javadoc_fails() throws IOException {
        write("low/package-info.java", "package low;");

        assertBroken(ArchitectureRules.of(TIDY), TIDY).hasMessageContaining("has no Javadoc");
    }

    @Test
    void code_for_one_operating_system_is_allowed_only_in_the_package_platform() throws IOException {
        String code = "class A { Object a = Path.of(\"/proc/self\"), b = List.of(\"setsid\"); PosixFileAttributes c; }";
        write("low/A.java", code);
        write("platform/B.java", code);

        assertBroken(ArchitectureRules.of(TIDY), TIDY)
                .hasMessageContainingAll(
                        "A.java uses \"/proc", "A.java uses \"setsid", "A.java uses PosixFileAttributes")
                .hasMessageNotContaining("B.java uses");
    }

    private AbstractThrowableAssert<?, ?> assertBroken(ArchitectureRules rules, PackageMap map) {
        return assertThatThrownBy(() -> rules.check(module(map))).isInstanceOf(AssertionError.class);
    }

    private ModuleUnderTest module(PackageMap map) {
        return new ModuleUnderTest(map, new ClassFileImporter().importPackages(map.root()), new SourceTree(sources));
    }

    private void write(String file, String text) throws IOException {
        Path target = sources.resolve(file);
        Files.createDirectories(target.getParent());
        Files.writeString(target, text);
    }
}
