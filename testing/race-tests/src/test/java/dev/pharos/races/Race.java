package dev.pharos.races;

import static org.jetbrains.lincheck.datastructures.ManagedStrategyGuaranteeKt.forClasses;

import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.jetbrains.kotlinx.lincheck.Actor;
import org.jetbrains.kotlinx.lincheck.execution.ExecutionScenario;
import org.jetbrains.lincheck.datastructures.ModelCheckingOptions;
import org.jetbrains.lincheck.datastructures.Validate;
import org.jetbrains.lincheck.datastructures.verifier.EpsilonVerifier;

/**
 * Two actions that run concurrently under Lincheck's model checker, which decides where their threads switch.
 *
 * <p>This class uses Lincheck's API for data structures. {@code Lincheck.runConcurrentTest} is simpler, but it also
 * analyzes the setup, is slower, and has a fixed timeout.
 *
 * @param prepare runs before the actions, and sees the same constant clock as they do, unlike the setup
 * @param check asserts the outcome after both actions have returned
 */
public record Race(Runnable prepare, Runnable first, Runnable second, Runnable check) {
    /** Lincheck detects deadlocks without a clock, so this timeout can be long enough for an overloaded machine. */
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    /** Static, because Lincheck creates each {@link Execution} without arguments. */
    private static volatile Supplier<Race> currentSetup;

    public Race(Runnable first, Runnable second, Runnable check) {
        this(() -> {}, first, second, check);
    }

    /**
     * Runs interleavings of a race, and fails with a trace if one of them throws an exception or hangs.
     *
     * @param setup is called for each interleaving, and must create all objects that the actions change
     */
    public static synchronized void explore(int maxInterleavings, Supplier<Race> setup) {
        currentSetup = setup;
        List<List<Actor>> threads = List.of(List.of(actor("first")), List.of(actor("second")));
        new ModelCheckingOptions()
                .iterations(0)
                .addCustomScenario(new ExecutionScenario(List.of(actor("prepare")), threads, List.of(), actor("check")))
                .invocationsPerIteration(maxInterleavings)
                .invocationTimeout$lincheck(TIMEOUT.toMillis())
                .addGuarantee(forClasses(Race::isProtobuf).allMethods().ignore())
                .verifier(EpsilonVerifier.class)
                .minimizeFailedScenario(false)
                .check(Execution.class);
    }

    /** Switches inside the code of messages would use up most of the interleavings. */
    private static boolean isProtobuf(String className) {
        return className.startsWith("com.google.protobuf.") || className.startsWith("dev.pharos.wire.proto.");
    }

    private static Actor actor(String method) {
        try {
            return new Actor(Execution.class.getMethod(method), List.of());
        } catch (NoSuchMethodException missing) {
            throw new IllegalArgumentException(missing);
        }
    }

    /** One interleaving of a race. Lincheck calls the methods by reflection. */
    public static final class Execution {
        private final Race race = currentSetup.get();
        private volatile Throwable failure;

        public void prepare() {
            run(race.prepare());
        }

        public void first() {
            run(race.first());
        }

        public void second() {
            run(race.second());
        }

        /** Lincheck would accept an exception as the result of the action. */
        private void run(Runnable action) {
            try {
                action.run();
            } catch (RuntimeException | AssertionError thrown) {
                failure = thrown;
            }
        }

        @Validate
        public void check() {
            if (failure != null) {
                throw new AssertionError(failure);
            }
            race.check().run();
        }
    }
}
