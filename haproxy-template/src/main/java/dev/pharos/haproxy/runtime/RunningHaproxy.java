package dev.pharos.haproxy.runtime;

import dev.pharos.haproxy.config.ConfigDiff;
import dev.pharos.haproxy.config.HaproxyConfig;
import dev.pharos.haproxy.config.ServerChange;
import dev.pharos.haproxy.runtime.DrainingServer.AfterDrain;
import dev.pharos.haproxy.runtime.RunningHaproxy.ApplyResult.Method;
import dev.pharos.haproxy.runtime.RunningHaproxyOptions.ServerUpdates;
import dev.pharos.haproxy.runtime.UpdatePlan.ServerUpdate;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Applies configurations to a running HAProxy, without a reload if only servers have changed.
 *
 * <p><b>Guarantee.</b> After {@link #apply} HAProxy matches the wanted configuration, or the result names the
 * differences. If a command is rejected or has no effect, HAProxy reloads once. Sessions of a removed server have the
 * drain time to end. If HAProxy rejects a configuration, the old process continues.
 *
 * <p><b>Limits.</b> Only the address, state and weight of servers are verified, because HAProxy reports nothing else.
 * If another program reloads HAProxy at the same time, changes by commands may be lost; {@link #drift} detects that.
 *
 * <p>Thread-safe; updates run one after the other and block their callers.
 *
 * <pre>{@code
 * try (RunningHaproxy haproxy = RunningHaproxy.open(RunningHaproxyOptions.master("/run/haproxy-master.sock"))) {
 *     UpdatePlan plan = haproxy.plan(running, wanted);
 *     Files.writeString(config, wanted);
 *     ApplyResult result = haproxy.apply(plan);
 * }
 * }</pre>
 */
public final class RunningHaproxy implements AutoCloseable {
    private static final long LOOK_EVERY_MILLIS = 50;
    private static final int MAX_REASONS = 5;

    private final RunningHaproxyOptions options;
    private final ServerDrainer drainer;
    private final PlanExecutor planExecutor;
    private final ScheduledExecutorService looks;

    /**
     * The version and features of HAProxy. They are queried on first use, and again after each reload, which may start
     * another version.
     */
    private volatile @Nullable HaproxyVersion version;

    private RunningHaproxy(RunningHaproxyOptions options) {
        this.options = options;
        this.drainer = new ServerDrainer(options.worker(), options.drainTime());
        this.planExecutor = new PlanExecutor(options.worker(), drainer);
        this.looks = new ScheduledThreadPoolExecutor(1, task -> {
            Thread thread = new Thread(task, "pharos-haproxy-departures");
            thread.setDaemon(true);
            return thread;
        });
    }

    /** Creates the object and its background thread. HAProxy doesn't have to run yet. */
    public static RunningHaproxy open(RunningHaproxyOptions options) {
        RunningHaproxy proxy = new RunningHaproxy(options);
        Future<?> unused = proxy.looks.scheduleWithFixedDelay(
                proxy::deleteIdle, LOOK_EVERY_MILLIS, LOOK_EVERY_MILLIS, TimeUnit.MILLISECONDS);
        return proxy;
    }

    /**
     * Computes the commands that lead from one configuration to the other, or the reasons for a reload. Changes
     * nothing.
     *
     * @param running the configuration that was applied last
     */
    public UpdatePlan plan(String running, String wanted) {
        ConfigDiff diff = ConfigDiff.between(running, wanted);
        if (!diff.elsewhere().isEmpty()) {
            return UpdatePlan.reload(wanted, first(diff.elsewhere()));
        }
        return diff.isNone() ? new UpdatePlan(wanted, List.of(), List.of()) : plan(wanted, diff.servers());
    }

    private UpdatePlan plan(String wanted, List<ServerChange> changes) {
        try {
            return planner().plan(wanted, changes);
        } catch (IOException failure) {
            return UpdatePlan.reload(wanted, List.of(reason(failure)));
        }
    }

    private UpdatePlanner planner() throws IOException {
        if (options.updates() == ServerUpdates.STATIC) {
            return new UpdatePlanner(Set.of());
        }
        HaproxyVersion known = version;
        if (known == null) {
            known = HaproxyVersion.of(options.worker());
            version = known;
        }
        return new UpdatePlanner(known.serverWords());
    }

    /**
     * Applies a plan, and verifies the result. Blocks until HAProxy has answered or a timeout has passed.
     *
     * @param plan a plan whose wanted text is already in HAProxy's configuration file, because a reload reads it
     */
    public synchronized ApplyResult apply(UpdatePlan plan) throws InterruptedException {
        long start = System.nanoTime();
        if (plan.isEmpty()) {
            return new ApplyResult(Method.NOTHING, 0, List.of(), List.of(), Duration.ZERO);
        }
        List<String> reasons = plan.isReload() ? plan.reasons() : executePlan(plan);
        if (reasons.isEmpty()) {
            return new ApplyResult(Method.COMMANDS, plan.steps().size(), reasons, List.of(), since(start));
        }
        try {
            List<String> troubles = reload(plan.wanted());
            return new ApplyResult(Method.RELOADED, 0, reasons, troubles, since(start));
        } catch (IOException refused) {
            return new ApplyResult(Method.FAILED, 0, reasons, List.of(reason(refused)), since(start));
        }
    }

    /** Executes the commands of a plan. Returns why HAProxy has to reload instead; empty if they succeeded. */
    private List<String> executePlan(UpdatePlan plan) {
        UpdatePlan now = plan(
                plan.wanted(),
                plan.steps().stream()
                        .map(ServerUpdate::change)
                        .map(drainer::amend)
                        .toList());
        if (now.isReload()) {
            return now.reasons();
        }
        try {
            return planExecutor.carryOut(now.steps()).stream().toList();
        } catch (IOException failure) {
            return List.of(reason(failure));
        }
    }

    private List<String> reload(String wanted) throws IOException, InterruptedException {
        HaproxyConfig text = HaproxyConfig.of(wanted);
        Reload reload = new Reload(options.worker(), options.reloader(), options.reloadTimeout());
        DriftDetector detector = new DriftDetector(reload.run(text));
        version = null;
        drainer.clear();
        return first(detector.differences(text.backends()));
    }

    /**
     * Creates an empty server state file if the configuration names one. Call this before you start HAProxy, which
     * warns if the file is missing.
     *
     * @throws IOException if the file can't be written
     */
    public static void prepare(String wanted) throws IOException {
        Optional<ServerStateFile> stateFile = ServerStateFile.of(HaproxyConfig.of(wanted));
        if (stateFile.isPresent()) {
            stateFile.get().clear();
        }
    }

    /** Returns the differences between the running HAProxy and the configuration; empty if there are none. */
    public synchronized List<String> drift(String wanted) {
        try {
            String states = options.worker()
                    .ask(List.of(RuntimeCommand.ask("show servers state")))
                    .get(0);
            return new DriftDetector(ServerStateParser.parse(states))
                    .differences(HaproxyConfig.of(wanted).backends());
        } catch (IOException failure) {
            return List.of(reason(failure));
        }
    }

    private synchronized void deleteIdle() {
        try {
            drainer.checkDrained(System.nanoTime());
        } catch (IOException failure) {
            // It is tried again soon, and a restarted HAProxy has none of these servers.
        }
    }

    private static Duration since(long start) {
        return Duration.ofNanos(System.nanoTime() - start);
    }

    private static List<String> first(List<String> texts) {
        return texts.subList(0, Math.min(MAX_REASONS, texts.size()));
    }

    private static String reason(IOException failure) {
        return Optional.ofNullable(failure.getMessage()).orElse(failure.toString());
    }

    /**
     * Stops the background thread; HAProxy continues. Servers that were still draining stay in maintenance until the
     * next reload.
     */
    @Override
    public void close() {
        looks.shutdownNow();
    }

    /**
     * The result of applying an {@link UpdatePlan}.
     *
     * @param steps the number of servers that were changed by successful commands
     * @param reasons why HAProxy reloaded or had to; empty if no reload was necessary
     * @param troubles what differs from the wanted configuration afterwards; empty if nothing does
     */
    public record ApplyResult(Method method, int steps, List<String> reasons, List<String> troubles, Duration took) {
        /** How HAProxy was updated. */
        public enum Method {
            NOTHING,
            COMMANDS,
            RELOADED,
            /**
             * HAProxy keeps its old configuration, with the changes of commands that had already succeeded; or it isn't
             * running.
             */
            FAILED
        }

        public ApplyResult {
            reasons = List.copyOf(reasons);
            troubles = List.copyOf(troubles);
        }

        /** Returns whether the running HAProxy matches the configuration. */
        public boolean isAsWanted() {
            return troubles.isEmpty();
        }
    }

    /** Changes servers of a running HAProxy with commands, and verifies the result. Guarded by its owner. */
    private static final class PlanExecutor {
        /** For more backends than this, one query for all servers is cheaper than one for each backend. */
        private static final int MAX_BACKENDS = 20;

        private final HaproxyWorker worker;
        private final ServerDrainer drainer;

        PlanExecutor(HaproxyWorker worker, ServerDrainer drainer) {
            this.worker = worker;
            this.drainer = drainer;
        }

        /**
         * Executes the updates and verifies them. Returns why HAProxy has to reload instead; empty if everything succeeded.
         *
         * @throws IOException if HAProxy doesn't answer
         */
        Optional<String> carryOut(List<ServerUpdate> steps) throws IOException {
            // Servers are added before others are removed, so that a backend is never empty.
            List<RuntimeCommand> commands = Stream.concat(
                            steps.stream().filter(update -> !stopsNewSessions(update)),
                            steps.stream().filter(PlanExecutor::stopsNewSessions))
                    .flatMap(update -> update.commands().stream())
                    .toList();
            Optional<String> fault = worker.tell(commands);
            if (fault.isPresent()) {
                return fault;
            }
            long now = System.nanoTime();
            steps.forEach(update -> startDraining(update.change(), now));
            return difference(steps);
        }

        /** Returns whether the server gets no new sessions after this update. */
        private static boolean stopsNewSessions(ServerUpdate update) {
            return update.change()
                    .after()
                    .filter(server -> !server.isDisabled() && !server.weight().equals("0"))
                    .isEmpty();
        }

        private void startDraining(ServerChange change, long now) {
            drainer.stop(change.server());
            change.before().filter(server -> !server.isDisabled()).ifPresent(before -> {
                if (change.after().isEmpty()) {
                    drainer.begin(change.server(), before, AfterDrain.DELETED, now);
                } else if (change.after().get().isDisabled()) {
                    drainer.begin(change.server(), before, AfterDrain.KEPT, now);
                }
            });
        }

        private Optional<String> difference(List<ServerUpdate> steps) throws IOException {
            DriftDetector detector = new DriftDetector(states(steps));
            return steps.stream()
                    .map(ServerUpdate::change)
                    .flatMap(change -> change
                            .after()
                            .map(wanted -> detector.difference(change.server(), wanted))
                            .orElseGet(() -> detector.surplus(change.server()))
                            .stream())
                    .findFirst();
        }

        private List<ServerState> states(List<ServerUpdate> steps) throws IOException {
            List<RuntimeCommand> questions = steps.stream()
                    .map(update -> update.change().backend().name())
                    .distinct()
                    .map(backend -> RuntimeCommand.ask("show servers state " + backend))
                    .toList();
            boolean isAll = questions.size() > MAX_BACKENDS;
            List<ServerState> states = new ArrayList<>();
            for (String answer : worker.ask(isAll ? List.of(RuntimeCommand.ask("show servers state")) : questions)) {
                states.addAll(ServerStateParser.parse(answer));
            }
            return states;
        }
    }

    /** One reload: it passes on which servers are down, reloads HAProxy, and reads the servers of the new process. */
    private static final class Reload {
        private static final Logger LOG = System.getLogger(Reload.class.getName());
        private static final Duration HAND_OVER = Duration.ofSeconds(10);
        private static final List<RuntimeCommand> STATUS_COMMANDS =
                List.of(RuntimeCommand.ask("show info"), RuntimeCommand.ask("show servers state"));

        private final HaproxyWorker worker;
        private final Reloader reloader;
        private final Duration timeout;

        public Reload(HaproxyWorker worker, Reloader reloader, Duration timeout) {
            this.worker = worker;
            this.reloader = reloader;
            this.timeout = timeout;
        }

        /**
         * Reloads HAProxy, and returns the servers of the new process. Blocks until it answers.
         *
         * @param wanted the configuration that is on disk
         * @throws IOException with the reason, if the old process continues or no process runs
         */
        public List<ServerState> run(HaproxyConfig wanted) throws IOException, InterruptedException {
            Optional<ServerStateFile> stateFile = ServerStateFile.of(wanted);
            stateFile.ifPresent(file -> saveServerState(file, wanted));
            try {
                return statesOf(reloader.reload(worker, timeout));
            } finally {
                stateFile.ifPresent(Reload::forget);
            }
        }

        /** The old process may still answer for a moment. */
        private List<ServerState> statesOf(long process) throws IOException, InterruptedException {
            PollTimer timer = new PollTimer(HAND_OVER);
            while (true) {
                List<String> answers = worker.ask(STATUS_COMMANDS);
                if (HaproxyVersion.process(answers.get(0)) == process) {
                    return ServerStateParser.parse(answers.get(1));
                }
                timer.pause("the new process of HAProxy takes no commands");
            }
        }

        /**
         * A failure doesn't prevent the reload: without the file, dead servers only get requests until their first health
         * check.
         */
        private void saveServerState(ServerStateFile file, HaproxyConfig wanted) {
            try {
                file.write(
                        wanted, ServerStateParser.parse(worker.ask(STATUS_COMMANDS).get(1)));
            } catch (IOException unwritten) {
                LOG.log(
                        Level.WARNING,
                        "HAProxy reloads without knowing which servers are dead: {0}",
                        unwritten.getMessage());
            }
        }

        private static void forget(ServerStateFile file) {
            try {
                file.clear();
            } catch (IOException unwritten) {
                LOG.log(
                        Level.WARNING,
                        "the file of server states is out of date and stays so: {0}",
                        unwritten.getMessage());
            }
        }
    }
}
