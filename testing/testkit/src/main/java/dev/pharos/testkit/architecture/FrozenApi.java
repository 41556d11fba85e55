package dev.pharos.testkit.architecture;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.io.IOException;
import java.lang.annotation.Target;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Compares an API with a file of signatures that is checked in. Each line of the file is a promise to users, so a line
 * that no longer holds is an incompatible change. {@code -Dpharos.rewrite} records additions, but never removes a line.
 */
public final class FrozenApi {
    /** The file for the Java API of the module whose test is running. */
    private static final Path JAVA_API = Path.of(System.getProperty("basedir", ""), "api", "java.txt");

    private FrozenApi() {}

    /**
     * Checks the public Java API in a package and its subpackages.
     *
     * @param unstable prefixes of the names of public classes that are documented as not stable
     */
    public static void checkJava(String root, String... unstable) throws IOException {
        checkJava(List.of(root), unstable);
    }

    /** Checks the public Java API of a module that has several top packages. */
    public static void checkJava(List<String> roots, String... unstable) throws IOException {
        List<JavaClass> types = new ClassFileImporter()
                .withImportOption(location -> !location.contains("/test-classes/")).importPackages(roots).stream()
                        .filter(type -> Stream.of(unstable).noneMatch(type.getName()::startsWith))
                        .toList();
        requireNoInternalMembers(types);
        check(JAVA_API, signatures(types.stream()));
    }

    /** Code completion offers a public member, whatever its annotations say. */
    private static void requireNoInternalMembers(List<JavaClass> types) {
        List<String> marked = types.stream()
                .filter(PublicSignatureRule::isApi)
                .flatMap(type -> type.getMembers().stream())
                .filter(PublicSignatureRule::isMarked)
                .map(JavaMember::getFullName)
                .toList();
        if (!marked.isEmpty()) {
            throw new AssertionError("Stable types have internal members. Make them package-private,"
                    + " and add them to the accessor of their package, such as InternalClients.\n"
                    + String.join("\n", marked));
        }
    }

    /** Checks any API that can be written as independent lines. */
    public static void check(Path file, Collection<String> signatures) throws IOException {
        check(file, signatures, Boolean.getBoolean("pharos.rewrite"));
    }

    static void check(Path file, Collection<String> signatures, boolean recordsAdditions) throws IOException {
        Set<String> current = new TreeSet<>(signatures);
        List<String> promised = Files.exists(file) ? Files.readAllLines(file) : List.of();
        List<String> broken =
                promised.stream().filter(line -> !current.contains(line)).toList();
        if (!broken.isEmpty()) {
            throw new AssertionError("Incompatible change: these signatures of " + file + " no longer exist. Restore"
                    + " them, or for a new major version delete them from the file.\n" + String.join("\n", broken));
        }
        if (recordsAdditions) {
            Files.createDirectories(file.toAbsolutePath().getParent());
            Files.write(file, current);
            return;
        }
        promised.forEach(current::remove);
        if (!current.isEmpty()) {
            throw new AssertionError("These signatures are new. If users may rely on them, record them in " + file
                    + " by running this test with -Dpharos.rewrite.\n" + String.join("\n", current));
        }
    }

    static List<String> signatures(Stream<JavaClass> types) {
        return types.filter(PublicSignatureRule::isApi)
                .flatMap(type -> Stream.concat(promisesOf(type.reflect()), members(type))
                        .map(line -> type.getName() + ": " + line))
                .map(line -> line.replaceAll("\\b(java\\.lang|dev\\.pharos)\\.", ""))
                .toList();
    }

    private static Stream<String> promisesOf(Class<?> type) {
        Stream<String> supertypes = Stream.concat(
                        Stream.ofNullable(type.getGenericSuperclass()), Stream.of(type.getGenericInterfaces()))
                .filter(supertype -> supertype != Object.class)
                .map(supertype -> "extends " + supertype.getTypeName());
        // Only JDK 23 and later name the modifiers "sealed" and "non-sealed" here.
        String declaration =
                type.toGenericString().replace(" " + type.getName(), "").replaceAll("^public |(non-)?sealed ", "");
        // A further abstract method would break the classes that implement the type.
        String required = Stream.of(type.getMethods())
                .filter(method -> Modifier.isAbstract(method.getModifiers()) && method.getDefaultValue() == null)
                .map(method -> method.getName() + "/" + method.getParameterCount())
                .sorted()
                .collect(Collectors.joining(" "));
        boolean isImplementable = Modifier.isAbstract(type.getModifiers()) && !type.isSealed() && !type.isEnum();
        Stream<String> targets = Stream.ofNullable(type.getAnnotation(Target.class))
                .flatMap(target -> Stream.of(target.value()))
                .map(element -> "annotates " + element);
        return Stream.of(supertypes, targets, Stream.of(declaration + (isImplementable ? " requires " + required : "")))
                .flatMap(lines -> lines)
                .map(String::strip);
    }

    private static Stream<String> members(JavaClass type) {
        return type.getMembers().stream()
                .filter(member -> PublicSignatureRule.isVisible(member) && !PublicSignatureRule.isMarked(member))
                .map(member -> member.reflect())
                .filter(member -> !member.isSynthetic())
                .map(member -> (Modifier.isStatic(member.getModifiers()) ? "static " : "")
                        + (Modifier.isProtected(member.getModifiers()) ? "protected " : "")
                        + (forbidsOverride(member) ? "final " : "")
                        + (member instanceof Field field
                                ? field.getGenericType().getTypeName() + " " + field.getName()
                                : describe((Executable) member)));
    }

    private static boolean forbidsOverride(Member member) {
        return member instanceof Method
                && Modifier.isFinal(member.getModifiers())
                && !Modifier.isFinal(member.getDeclaringClass().getModifiers());
    }

    private static String describe(Executable code) {
        String name = code instanceof Method method
                ? method.getGenericReturnType().getTypeName() + " " + method.getName()
                : "new";
        String exceptions = names(code.getGenericExceptionTypes());
        String bounds = Stream.of(code.getTypeParameters())
                .filter(variable -> variable.getBounds()[0] != Object.class)
                .map(variable -> "<" + variable + " extends " + names(variable.getBounds()) + "> ")
                .collect(Collectors.joining());
        return bounds + name + "(" + names(code.getGenericParameterTypes()) + (code.isVarArgs() ? "..." : "") + ")"
                + (exceptions.isEmpty() ? "" : " throws " + exceptions);
    }

    private static String names(Type[] types) {
        return Stream.of(types).map(Type::getTypeName).collect(Collectors.joining(", "));
    }
}
