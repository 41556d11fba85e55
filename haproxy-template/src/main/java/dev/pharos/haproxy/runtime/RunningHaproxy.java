package dev.pharos.haproxy.runtime;

import dev.pharos.haproxy.config.BackendSection;
import dev.pharos.haproxy.config.ConfigDiff;
import dev.pharos.haproxy.config.HaproxyConfig;
import dev.pharos.haproxy.config.ServerChange;
import dev.pharos.haproxy.config.ServerLine;
import dev.pharos.haproxy.runtime.DrainingServer.AfterDrain;
import dev.pharos.haproxy.runtime.RunningHaproxy.ApplyResult.Method;
import dev.pharos.haproxy.runtime.RunningHaproxyOptions.ServerUpdates;
import dev.pharos.haproxy.runtime.UpdatePlan.ServerUpdate;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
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
         * Executes the updates and verifies them. Returns why HAProxy has to reload instead; empty if everything
         * succeeded.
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
         * A failure doesn't prevent the reload: without the file, dead servers only get requests until their first
         * health check.
         */
        private void saveServerState(ServerStateFile file, HaproxyConfig wanted) {
            try {
                file.write(
                        wanted,
                        ServerStateParser.parse(worker.ask(STATUS_COMMANDS).get(1)));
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

    /**
     * Drains removed servers, and deletes them when they are idle. Sessions that last longer than the drain time are
     * closed. Guarded by its owner, which passes the time in.
     */
    private static final class ServerDrainer {
        private static final Logger LOG = System.getLogger(ServerDrainer.class.getName());

        /** Idle connections also prevent a deletion, and HAProxy closes them gradually. */
        private static final long TIMEOUT_AFTER_CUT_NANOS = TimeUnit.MINUTES.toNanos(1);

        /** Each deletion stops all threads of HAProxy for a moment, even if it fails. */
        private static final int MAX_AT_ONCE = 200;

        private final HaproxyWorker worker;
        private final long drainNanos;
        private final Map<String, DrainingServer> going = new LinkedHashMap<>();

        ServerDrainer(HaproxyWorker worker, Duration drainTime) {
            this.worker = worker;
            this.drainNanos = drainTime.toNanos();
        }

        /** Starts to drain a server that is already in maintenance. */
        void begin(String server, ServerLine line, AfterDrain drain, long now) {
            going.put(server, new DrainingServer(server, line, drain, now));
        }

        /** Turns the addition of a server that is still draining into a change, because HAProxy still has it. */
        ServerChange amend(ServerChange change) {
            DrainingServer drainingServer = going.get(change.server());
            return drainingServer == null || change.before().isPresent()
                    ? change
                    : new ServerChange(
                            change.backend(), Optional.of(drainingServer.line().disabled()), change.after());
        }

        /** Stops draining a server that is used again. */
        void stop(String server) {
            going.remove(server);
        }

        /** Forgets all servers. The new process doesn't have them after a reload. */
        void clear() {
            going.clear();
        }

        /** Deletes idle servers, and closes the sessions of those whose drain time is over. */
        void checkDrained(long now) throws IOException {
            List<DrainingServer> due = going.values().stream()
                    .filter(drainingServer -> drainingServer.isDue(now))
                    .limit(MAX_AT_ONCE)
                    .toList();
            List<DrainingServer> late = due.stream()
                    .filter(drainingServer -> drainingServer.isOlderThan(drainNanos, now))
                    .toList();
            sendToEach(late, ServerCommands::cutOff);
            late.stream()
                    .filter(drainingServer -> drainingServer.drain() == AfterDrain.KEPT)
                    .forEach(drainingServer -> going.remove(drainingServer.server()));

            List<DrainingServer> idle = due.stream()
                    .filter(drainingServer -> drainingServer.drain() == AfterDrain.DELETED)
                    .toList();
            List<String> answers = sendToEach(idle, ServerCommands::delete);
            due.forEach(drainingServer -> drainingServer.postponeCheck(now));
            for (int each = 0; each < idle.size(); each++) {
                handleDeleteResponse(idle.get(each), answers.get(each), now);
            }
        }

        private List<String> sendToEach(List<DrainingServer> departures, Function<String, RuntimeCommand> command)
                throws IOException {
            return worker.ask(departures.stream()
                    .map(drainingServer -> command.apply(drainingServer.server()))
                    .toList());
        }

        private void handleDeleteResponse(DrainingServer drainingServer, String answer, long now) {
            if (answer.contains("Server deleted") || answer.contains("No such server")) {
                going.remove(drainingServer.server());
            } else if (drainingServer.isOlderThan(drainNanos + TIMEOUT_AFTER_CUT_NANOS, now)) {
                LOG.log(
                        Level.WARNING,
                        "{0} stays in maintenance until the next reload: {1}",
                        drainingServer.server(),
                        answer);
                going.remove(drainingServer.server());
            }
        }
    }

    /**
     * Compares the servers of a running HAProxy with those of a configuration. The health of a server is not a
     * difference.
     */
    private static final class DriftDetector {
        private final Map<String, ServerState> states = new HashMap<>();

        DriftDetector(List<ServerState> states) {
            states.forEach(state -> this.states.put(state.server(), state));
        }

        /** Returns all differences: first the servers of the configuration, in its order, then the unexpected ones. */
        List<String> differences(List<BackendSection> backends) {
            List<String> differences = new ArrayList<>();
            Map<String, ServerState> left = new HashMap<>(states);
            for (BackendSection backend : backends) {
                for (ServerLine server : backend.servers()) {
                    String name = backend.name() + "/" + server.name();
                    left.remove(name);
                    if (backend.isPlain()) {
                        difference(name, server).ifPresent(differences::add);
                    }
                }
                left.values()
                        .removeIf(state -> state.backend().equals(backend.name())
                                && (!backend.isPlain() || backend.makes(state.name())));
            }
            left.keySet().stream()
                    .sorted()
                    .map(this::surplus)
                    .flatMap(Optional::stream)
                    .forEach(differences::add);
            return differences;
        }

        /**
         * Describes a server that isn't in the configuration. Servers in maintenance are ignored: they get no requests,
         * and disappear with the next reload at the latest. So are HAProxy's internal servers, whose names start with
         * {@code <}.
         */
        Optional<String> surplus(String server) {
            return Optional.ofNullable(states.get(server))
                    .filter(state -> !state.isInMaintenance() && !server.startsWith("<"))
                    .map(state -> server + " is there and should not be");
        }

        Optional<String> difference(String name, ServerLine wanted) {
            ServerState state = states.get(name);
            if (state == null) {
                return Optional.of(name + " is missing");
            }
            if (wanted.address().isLiteral()
                    && !state.isAt(wanted.address().host(), wanted.address().port())) {
                return Optional.of(
                        name + " is at " + state.address() + ":" + state.port() + " instead of " + wanted.address());
            }
            // An agent on the server's host may change its weight and state.
            return wanted.options().has("agent-check") ? Optional.empty() : stateDifference(name, wanted, state);
        }

        private static Optional<String> stateDifference(String name, ServerLine wanted, ServerState state) {
            if (state.isInMaintenance() != wanted.isDisabled()) {
                return Optional.of(name + (wanted.isDisabled() ? " is not" : " is") + " in maintenance");
            }
            if (state.isDrained() && !wanted.weight().equals("0") && !wanted.isDisabled()) {
                return Optional.of(name + " is drained");
            }
            return state.weight().equals(wanted.weight())
                    ? Optional.empty()
                    : Optional.of(name + " has the weight " + state.weight() + " instead of " + wanted.weight());
        }
    }

    /**
     * HAProxy's {@code server-state-file}. A new process regards every server as healthy until a health check fails.
     * This file tells it which ones the old process had found dead, so that those get no requests.
     *
     * <p>For HAProxy, the file has priority over the configuration, even for ports and weights. So it contains only
     * dead servers, with the addresses of the new configuration, and it is emptied after the reload.
     */
    private static final class ServerStateFile {
        private final Path file;

        private ServerStateFile(Path file) {
            this.file = file;
        }

        /** Returns the file that a configuration names; empty if it names none. */
        public static Optional<ServerStateFile> of(HaproxyConfig config) {
            Optional<Path> base = config.setting("global", "server-state-base").map(Path::of);
            return config.setting("global", "server-state-file")
                    .map(name -> base.map(folder -> folder.resolve(name)).orElse(Path.of(name)))
                    .filter(Path::isAbsolute)
                    .map(ServerStateFile::new);
        }

        /** Writes the servers that are down and have the same address in the new configuration. */
        public void write(HaproxyConfig wanted, List<ServerState> states) throws IOException {
            Map<String, ServerState> dead = new HashMap<>();
            states.stream().filter(ServerState::isDown).forEach(state -> dead.put(state.server(), state));
            StringBuilder text = new StringBuilder(ServerStateParser.EMPTY);
            for (BackendSection backend : dead.isEmpty() ? List.<BackendSection>of() : wanted.backends()) {
                for (ServerLine server : backend.servers()) {
                    ServerState state = dead.get(backend.name() + "/" + server.name());
                    if (state != null && isSame(server, state)) {
                        text.append(line(backend, server, state));
                    }
                }
            }
            Files.writeString(file, text);
        }

        private static boolean isSame(ServerLine server, ServerState state) {
            return server.options().has("check")
                    && !server.isDisabled()
                    && state.isAt(server.address().host(), server.address().port());
        }

        /** Columns that override the configuration get its values, or neutral ones. */
        private static String line(BackendSection backend, ServerLine server, ServerState state) {
            return String.join(
                    " ",
                    "1 " + backend.name() + " 1 " + server.name(),
                    state.address() + " 0 0",
                    server.weight() + " " + server.weight(),
                    state.field("srv_time_since_last_change") + " " + state.field("srv_check_status"),
                    "2 0 6 0 0 0 -",
                    server.address().port(),
                    "- " + (server.options().has("ssl") ? "1" : "0"),
                    "0 - - 0\n");
        }

        /** Empties the file. It isn't deleted, because HAProxy warns if it is missing. */
        public void clear() throws IOException {
            Files.writeString(file, ServerStateParser.EMPTY);
        }
    }
}
