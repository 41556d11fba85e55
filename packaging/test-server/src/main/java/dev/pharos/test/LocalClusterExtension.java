package dev.pharos.test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * JUnit 5 extension that starts a {@link LocalCluster} for a test class and stops it afterwards. The data is in a
 * temporary directory, which is deleted. Test methods and lifecycle methods can have a parameter of type {@code
 * LocalCluster}.
 *
 * <pre>{@code
 * @ExtendWith(LocalClusterExtension.class)
 * class OrdersTest {
 *     @Test
 *     void saves_orders(LocalCluster cluster) {
 *         try (Client client = Client.connect(cluster.clientUrl())) {
 *             ...
 *         }
 *     }
 * }
 * }</pre>
 *
 * <p>For more members, flags, or an empty store before each test, register it as a static field: {@code
 * @RegisterExtension static final LocalClusterExtension PHAROS = LocalClusterExtension.withMembers(3)}.
 *
 * <p>Not thread-safe: one test class at a time
 * uses an instance.
 */
public final class LocalClusterExtension
        implements BeforeAllCallback, BeforeEachCallback, AfterAllCallback, ParameterResolver {
    private final int members;
    private final List<String> flags;
    private final boolean emptiesStore;
    private @Nullable Path directory;
    private @Nullable LocalCluster cluster;

    /** A {@code @Nested} class shares the cluster of its outer class. */
    private int openClasses;

    /** Creates an extension that starts one member with the default options. */
    public LocalClusterExtension() {
        this(1, List.of(), false);
    }

    private LocalClusterExtension(int members, List<String> flags, boolean emptiesStore) {
        this.members = members;
        this.flags = List.copyOf(flags);
        this.emptiesStore = emptiesStore;
    }

    /**
     * Creates an extension that starts the given number of members.
     *
     * @param flags command-line flags for each member, such as {@code --quota-backend-bytes=16777216}
     */
    public static LocalClusterExtension withMembers(int members, String... flags) {
        LocalCluster.requireMembers(members);
        return new LocalClusterExtension(members, List.of(flags), false);
    }

    /** Returns a copy of this extension that deletes all keys and revokes all leases before each test. */
    public LocalClusterExtension withEmptyStore() {
        return new LocalClusterExtension(members, flags, true);
    }

    /**
     * Returns the cluster of the running test class.
     *
     * @throws IllegalStateException if called before the first test of the class or after its last test
     */
    public LocalCluster cluster() {
        LocalCluster running = cluster;
        if (running == null) {
            throw new IllegalStateException("the cluster is available only while its test class runs;"
                    + " the @RegisterExtension field must be static");
        }
        return running;
    }

    @Override
    public void beforeAll(ExtensionContext context) throws IOException, InterruptedException {
        if (openClasses++ > 0) {
            return;
        }
        Path data =
                Files.createTempDirectory("pharos-" + context.getDisplayName().replaceAll("\\W", "") + "-");
        directory = data;
        String[] more = flags.toArray(new String[0]);
        cluster = members == 1 ? LocalCluster.start(data, more) : LocalCluster.start(data, members, more);
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        if (emptiesStore) {
            cluster().clear();
        }
    }

    @Override
    public void afterAll(ExtensionContext context) throws IOException {
        if (--openClasses > 0) {
            return;
        }
        LocalCluster running = cluster;
        Path data = directory;
        cluster = null;
        directory = null;
        try {
            if (running != null) {
                running.close();
            }
        } finally {
            if (data != null) {
                delete(data);
            }
        }
    }

    private static void delete(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == LocalCluster.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return cluster();
    }
}
