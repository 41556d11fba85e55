package dev.pharos.test;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An object of the server, which is called by reflection. The server and its libraries are stored as jars inside this
 * artifact. Their class loader sees only the JDK, so the server and the application may use different versions of
 * Netty, gRPC, Protobuf and RocksDB.
 *
 * @param target null for the static methods of the type
 */
record Isolated(Class<?> type, @Nullable Object target) {
    /** One loader serves all clusters, so that the classes and the native libraries are loaded once. */
    @GuardedBy("Isolated.class")
    private static @Nullable ClassLoader loader;

    static Isolated of(Object target) {
        return new Isolated(target.getClass(), target);
    }

    static Isolated ofClass(String name) {
        try {
            return new Isolated(loader().loadClass(name), null);
        } catch (ClassNotFoundException missing) {
            throw new IllegalStateException(
                    "the pharos-test-server jar does not contain the server; rebuild it with: mvn -Pquick install",
                    missing);
        }
    }

    private static synchronized ClassLoader loader() {
        if (loader == null) {
            // Before this module is packaged, its dependency on the server provides the classes.
            loader = ServerClassLoader.isPackaged() ? ServerClassLoader.create() : Isolated.class.getClassLoader();
        }
        return loader;
    }

    /** Calls a method that cannot be interrupted, and returns its result. */
    Object get(String name) {
        try {
            return Objects.requireNonNull(call(name));
        } catch (InterruptedException impossible) {
            throw new AssertionError(impossible);
        }
    }

    /** Like {@link #get}, for a method without a result. */
    void run(String name) {
        try {
            call(name);
        } catch (InterruptedException impossible) {
            throw new AssertionError(impossible);
        }
    }

    /** Calls the method with this name and number of arguments. Threads that it starts inherit the server's loader. */
    @Nullable
    Object call(String name, Object... arguments) throws InterruptedException {
        Method method = Stream.of(type.getMethods())
                .filter(each -> each.getName().equals(name) && each.getParameterCount() == arguments.length)
                .findAny()
                .orElseThrow();
        Thread thread = Thread.currentThread();
        ClassLoader callers = thread.getContextClassLoader();
        thread.setContextClassLoader(type.getClassLoader());
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException failed) {
            if (failed.getCause() instanceof InterruptedException interruption) {
                throw interruption;
            }
            throw failed.getCause() instanceof RuntimeException plain
                    ? plain
                    : new IllegalStateException(failed.getCause());
        } catch (IllegalAccessException impossible) {
            throw new LinkageError(method.toString(), impossible);
        } finally {
            thread.setContextClassLoader(callers);
        }
    }
}
