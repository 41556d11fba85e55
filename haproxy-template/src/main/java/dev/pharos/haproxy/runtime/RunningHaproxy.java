package dev.pharos.haproxy.runtime;

import static dev.pharos.wire.internal.DetachedFutures.repeat;

import com.google.common.collect.Maps;
import com.google.common.util.concurrent.ThreadFactoryBuilder;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.haproxy.config.BackendSection;
import dev.pharos.haproxy.config.ConfigDiff;
import dev.pharos.haproxy.config.HaproxyConfig;
import dev.pharos.haproxy.config.ServerChange;
import dev.pharos.haproxy.config.ServerLine;
import dev.pharos.haproxy.runtime.RunningHaproxy.ApplyResult.Method;
import dev.pharos.haproxy.runtime.RunningHaproxyOptions.ServerUpdates;
import dev.pharos.haproxy.runtime.UpdatePlan.ServerUpdate;
import dev.pharos.wire.internal.ExponentialBackoff;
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
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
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
 * If another process reloads HAProxy at the same time, changes by commands may be lost; {@link #drift} detects that.
 *
 * <pre>
 *   only servers differ --commands--&gt; accepted and verified? --yes--&gt; done
 *                                        |no
 *   anything else differs ----------&gt; one reload --&gt; done, or an error
 * </pre>
 *
 * <p>Commands are preferred, because each reload leaves an old process until its last connection ends. Thread-safe;
 * updates run one after the other and block their callers. A background thread deletes removed servers when their last
 * sessions have ended.
 *
 * <pre>{@code
 * try (RunningHaproxy haproxy = RunningHaproxy.open(RunningHaproxyOptions.master("/run/haproxy-master.sock"))) {
 *     UpdatePlan plan = haproxy.plan(running, wanted);
 *     Files.writeString(config, wanted);
 *     ApplyResult result = haproxy.apply(plan);
 * }
 * }</pre>
 */
public final class RunningHaproxy implements SyncTarget {
    private static final Logger LOG = System.getLogger(RunningHaproxy.class.getName());
    private static final long DRAIN_CHECK_MILLIS = 50;
    private static final Duration RELOAD_TIMEOUT = Duration.ofMinutes(1);
    private static final Duration HAND_OVER_TIMEOUT = Duration.ofSeconds(10);
    private static final int MAX_REASONS = 5;
    private static final List<RuntimeCommand> STATUS_COMMANDS =
            List.of(RuntimeCommand.ask("show info"), RuntimeCommand.ask("show servers state"));

    /** For more backends than this, one query for all servers is cheaper than one for each backend. */
    private static final int MAX_BACKENDS = 20;

    private final RunningHaproxyOptions options;
    private final HaproxyWorker worker;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(new ThreadFactoryBuilder()
            .setNameFormat("pharos-haproxy-departures")
            .setDaemon(true)
            .build());

    @GuardedBy("this")
    private final ServerDrainer drainer;

    /**
     * The version and features of HAProxy. They are queried on first use, and again after each reload, which may start
     * another version.
     */
    private volatile @Nullable HaproxyVersion version;

    private RunningHaproxy(RunningHaproxyOptions options) {
        this.options = options;
        this.worker = options.worker();
        this.drainer = new ServerDrainer(worker, options.drainTime());
    }

    /** Creates the object and its background thread. HAProxy doesn't have to run yet. */
    public static RunningHaproxy open(RunningHaproxyOptions options) {
        RunningHaproxy proxy = new RunningHaproxy(options);
        repeat(proxy.timer, proxy::deleteIdle, DRAIN_CHECK_MILLIS, DRAIN_CHECK_MILLIS, TimeUnit.MILLISECONDS);
        return proxy;
    }

    @Override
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
            known = HaproxyVersion.of(worker);
            version = known;
        }
        return new UpdatePlanner(known.serverWords());
    }

    /**
     * Applies a plan, and verifies the result. Blocks until HAProxy has responded or a timeout has passed.
     *
     * @param plan a plan whose wanted text is already in HAProxy's configuration file, because a reload reads it
     */
    @Override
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
            List<String> problems = reload(HaproxyConfig.of(plan.wanted()));
            return new ApplyResult(Method.RELOADED, 0, reasons, problems, since(start));
        } catch (IOException rejected) {
            return new ApplyResult(Method.FAILED, 0, reasons, List.of(reason(rejected)), since(start));
        }
    }

    /** Executes the commands of a plan. Returns why HAProxy has to reload instead; empty if they succeeded. */
    @GuardedBy("this")
    private List<String> executePlan(UpdatePlan plan) {
        List<ServerChange> changes = new ArrayList<>();
        for (ServerUpdate update : plan.steps()) {
            changes.add(drainer.amend(update.change()));
        }
        UpdatePlan now = plan(plan.wanted(), changes);
        if (now.isReload()) {
            return now.reasons();
        }
        try {
            return executeSteps(now.steps()).stream().toList();
        } catch (IOException failure) {
            return List.of(reason(failure));
        }
    }

    /**
     * Executes the updates and verifies them. Returns why HAProxy has to reload instead; empty if everything
     * succeeded.
     *
     * @throws IOException if HAProxy doesn't respond
     */
    @GuardedBy("this")
    private Optional<String> executeSteps(List<ServerUpdate> steps) throws IOException {
        // Servers are added before others are removed, so that a backend is never empty.
        List<RuntimeCommand> commands = Stream.concat(
                        steps.stream().filter(update -> !stopsNewSessions(update)),
                        steps.stream().filter(RunningHaproxy::stopsNewSessions))
                .flatMap(update -> update.commands().stream())
                .toList();
        Optional<String> fault = worker.execute(commands);
        if (fault.isPresent()) {
            return fault;
        }
        long now = System.nanoTime();
        for (ServerUpdate update : steps) {
            drainer.onChanged(update.change(), now);
        }
        return difference(steps);
    }

    /** Returns whether the server gets no new sessions after this update. */
    private static boolean stopsNewSessions(ServerUpdate update) {
        return update.change()
                .after()
                .filter(server -> !server.isDisabled() && !server.weight().equals("0"))
                .isEmpty();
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
            states.addAll(ServerState.parseAll(answer));
        }
        return states;
    }

    /**
     * Tells the new process which servers are down, reloads HAProxy, and returns what differs afterwards.
     *
     * @throws IOException with the reason, if the old process continues or no process runs
     */
    @GuardedBy("this")
    private List<String> reload(HaproxyConfig wanted) throws IOException, InterruptedException {
        Optional<ServerStateFile> stateFile = ServerStateFile.of(wanted);
        stateFile.ifPresent(file -> saveServerState(file, wanted));
        List<ServerState> states;
        try {
            states = statesOf(options.reloader().reload(worker, RELOAD_TIMEOUT));
        } finally {
            stateFile.ifPresent(RunningHaproxy::clearServerState);
        }
        version = null;
        drainer.clear();
        return first(new DriftDetector(states).differences(wanted.backends()));
    }

    /** The old process may still answer for a moment. */
    private List<ServerState> statesOf(long process) throws IOException, InterruptedException {
        PollTimer handOver = new PollTimer(HAND_OVER_TIMEOUT);
        while (true) {
            List<String> answers = worker.ask(STATUS_COMMANDS);
            if (HaproxyVersion.process(answers.get(0)) == process) {
                return ServerState.parseAll(answers.get(1));
            }
            handOver.pause("the new HAProxy process does not accept commands");
        }
    }

    /**
     * A failure doesn't prevent the reload: without the file, dead servers only get requests until their first
     * health check.
     */
    private void saveServerState(ServerStateFile file, HaproxyConfig wanted) {
        try {
            file.write(wanted, ServerState.parseAll(worker.ask(STATUS_COMMANDS).get(1)));
        } catch (IOException unwritten) {
            LOG.log(
                    Level.WARNING,
                    "cannot save the server states, so failed servers get requests after the reload until their"
                            + " first check: {0}",
                    unwritten.getMessage());
        }
    }

    private static void clearServerState(ServerStateFile file) {
        try {
            file.clear();
        } catch (IOException unwritten) {
            LOG.log(Level.WARNING, "cannot clear the outdated server state file: {0}", unwritten.getMessage());
        }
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

    @Override
    public synchronized List<String> drift(String wanted) {
        try {
            return new DriftDetector(ServerState.parseAll(worker.ask("show servers state")))
                    .differences(HaproxyConfig.of(wanted).backends());
        } catch (IOException failure) {
            return List.of(reason(failure));
        }
    }

    @Override
    public synchronized boolean disableServers(String wanted) {
        try {
            Map<String, List<ServerState>> active = ServerState.parseAll(worker.ask("show servers state")).stream()
                    .filter(state -> !state.isInMaintenance())
                    .collect(Collectors.groupingBy(ServerState::backend));
            List<RuntimeCommand> commands = HaproxyConfig.of(wanted).backends().stream()
                    .filter(BackendSection::isPlain)
                    .flatMap(backend -> withdrawals(backend, active.getOrDefault(backend.name(), List.of())))
                    .toList();
            return !worker.ask(commands).isEmpty();
        } catch (IOException leftToTheReload) {
            return false;
        }
    }

    /** A server that leaves in an orderly way keeps its requests if all its successors still wait for the reload. */
    private static Stream<RuntimeCommand> withdrawals(BackendSection wanted, List<ServerState> active) {
        Map<String, ServerLine> lines = new HashMap<>();
        wanted.servers().forEach(server -> lines.put(server.name(), server));
        Set<String> serving = Maps.filterValues(
                        lines, line -> !line.isDisabled() && !line.weight().equals("0"))
                .keySet();
        boolean mayLeave = serving.isEmpty()
                || active.stream()
                        .anyMatch(state -> serving.contains(state.name())
                                && !state.isDown()
                                && !state.weight().equals("0"));
        return active.stream().filter(state -> !serving.contains(state.name())).flatMap(state -> {
            ServerLine line = lines.get(state.name());
            if (line == null ? mayLeave && !wanted.makes(state.name()) : line.isDisabled()) {
                return Stream.of(ServerCommands.maintenance(state.server()));
            }
            return line != null && mayLeave && !state.weight().equals("0")
                    ? Stream.of(ServerCommands.drain(state.server()))
                    : Stream.empty();
        });
    }

    @Override
    public boolean isRunning() {
        try {
            worker.ask("show info");
            return true;
        } catch (IOException failure) {
            return false;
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
        timer.shutdownNow();
    }

    /**
     * The result of applying an {@link UpdatePlan}.
     *
     * @param steps the number of servers that were changed by successful commands
     * @param reasons why HAProxy reloaded or had to; empty if no reload was necessary
     * @param problems what differs from the wanted configuration afterwards; empty if nothing does
     */
    public record ApplyResult(Method method, int steps, List<String> reasons, List<String> problems, Duration took) {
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
            problems = List.copyOf(problems);
        }

        /** Returns whether the running HAProxy matches the configuration. */
        public boolean isInSync() {
            return problems.isEmpty();
        }
    }

    /**
     * Drains removed servers, and deletes them when they are idle. Sessions that last longer than the drain time are
     * closed. Not thread-safe; the caller passes the time in.
     */
    private static final class ServerDrainer {
        /** Idle connections also prevent a deletion, and HAProxy closes them gradually. */
        private static final long TIMEOUT_AFTER_CUT_NANOS = TimeUnit.MINUTES.toNanos(1);

        /** Each deletion stops all threads of HAProxy for a moment, even if it fails. */
        private static final int MAX_AT_ONCE = 200;

        private final HaproxyWorker worker;
        private final long drainNanos;
        private final Map<String, DrainingServer> draining = new LinkedHashMap<>();

        ServerDrainer(HaproxyWorker worker, Duration drainTime) {
            this.worker = worker;
            this.drainNanos = drainTime.toNanos();
        }

        /** Starts to drain a server that commands have put into maintenance, or stops if it is used again. */
        void onChanged(ServerChange change, long now) {
            String name = change.server();
            draining.remove(name);
            Optional<ServerLine> before = change.before()
                    .filter(server -> !server.isDisabled() || change.after().isEmpty());
            if (before.isPresent() && change.after().map(ServerLine::isDisabled).orElse(true)) {
                boolean isKept = change.after().isPresent();
                draining.put(name, new DrainingServer(name, before.get(), isKept, now));
            }
        }

        /** Turns the addition of a server that is still draining into a change, because HAProxy still has it. */
        ServerChange amend(ServerChange change) {
            DrainingServer server = draining.get(change.server());
            return server == null || change.before().isPresent()
                    ? change
                    : new ServerChange(change.backend(), Optional.of(server.line.disabled()), change.after());
        }

        /** Forgets all servers. The new process doesn't have them after a reload. */
        void clear() {
            draining.clear();
        }

        /** Deletes idle servers, and closes the sessions of those whose drain time is over. */
        void checkDrained(long now) throws IOException {
            List<DrainingServer> due = draining.values().stream()
                    .filter(server -> server.isDue(now))
                    .limit(MAX_AT_ONCE)
                    .toList();
            List<DrainingServer> late = due.stream()
                    .filter(server -> server.isOlderThan(drainNanos, now))
                    .toList();
            sendToEach(late, ServerCommands::cutOff);
            late.stream().filter(server -> server.isKept).forEach(server -> draining.remove(server.name));

            List<DrainingServer> idle =
                    due.stream().filter(server -> !server.isKept).toList();
            List<String> answers = sendToEach(idle, ServerCommands::delete);
            due.forEach(server -> server.postponeCheck(now));
            for (int each = 0; each < idle.size(); each++) {
                handleDeleteResponse(idle.get(each), answers.get(each), now);
            }
        }

        private List<String> sendToEach(List<DrainingServer> servers, Function<String, RuntimeCommand> command)
                throws IOException {
            return worker.ask(
                    servers.stream().map(server -> command.apply(server.name)).toList());
        }

        private void handleDeleteResponse(DrainingServer server, String answer, long now) {
            if (answer.contains("Server deleted") || answer.contains("No such server")) {
                draining.remove(server.name);
            } else if (server.isOlderThan(drainNanos + TIMEOUT_AFTER_CUT_NANOS, now)) {
                LOG.log(Level.WARNING, "cannot delete {0} until the next reload: {1}", server.name, answer);
                draining.remove(server.name);
            }
        }
    }

    /** A server that gets no new sessions and is waiting for the old ones to end. */
    private static final class DrainingServer {
        final String name;

        /** The server as it was configured before. */
        final ServerLine line;

        /** Whether it stays in maintenance afterwards, as a spare slot. Otherwise it is deleted. */
        final boolean isKept;

        private final long began;
        private final ExponentialBackoff backoff = new ExponentialBackoff(Duration.ofMillis(50), Duration.ofSeconds(2));
        private long nextCheck;

        DrainingServer(String name, ServerLine line, boolean isKept, long now) {
            this.name = name;
            this.line = line;
            this.isKept = isKept;
            this.began = now;
            postponeCheck(now);
        }

        boolean isDue(long now) {
            return now - nextCheck >= 0;
        }

        boolean isOlderThan(long nanos, long now) {
            return now - began > nanos;
        }

        void postponeCheck(long now) {
            nextCheck = now + backoff.nextDelay().toNanos();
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
                    .map(state -> server + " is active but not in the configuration");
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
                    : Optional.of(name + " has weight " + state.weight() + " instead of " + wanted.weight());
        }
    }

    /**
     * HAProxy's {@code server-state-file}. A new process regards every server as healthy until a health check fails.
     * This file tells it which ones the old process had found dead, so that those get no requests.
     *
     * <p>For HAProxy, the file has priority over the configuration, even for ports and weights. So it contains only
     * dead servers, with the addresses of the new configuration, and it is emptied after the reload.
     */
    private record ServerStateFile(Path file) {
        /** Returns the file that a configuration names; empty if it names none. */
        static Optional<ServerStateFile> of(HaproxyConfig config) {
            Optional<Path> base = config.setting("global", "server-state-base").map(Path::of);
            return config.setting("global", "server-state-file")
                    .map(name -> base.map(directory -> directory.resolve(name)).orElse(Path.of(name)))
                    .filter(Path::isAbsolute)
                    .map(ServerStateFile::new);
        }

        /** Writes the servers that are down and have the same address in the new configuration. */
        void write(HaproxyConfig wanted, List<ServerState> states) throws IOException {
            Map<String, ServerState> dead = new HashMap<>();
            states.stream().filter(ServerState::isDown).forEach(state -> dead.put(state.server(), state));
            StringBuilder text = new StringBuilder(ServerState.EMPTY_FILE);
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
                    "1", // be_id
                    backend.name(),
                    "1", // srv_id
                    server.name(),
                    state.address(),
                    "0", // srv_op_state: stopped
                    "0", // srv_admin_state: neither in maintenance nor draining
                    server.weight() + " " + server.weight(), // srv_uweight, srv_iweight
                    state.field("srv_time_since_last_change"),
                    state.field("srv_check_status"),
                    "2", // srv_check_result: failed
                    "0", // srv_check_health: no successful checks
                    "6", // srv_check_state: configured (2) and enabled (4)
                    "0", // srv_agent_state: no agent check
                    "0 0", // bk_f_forced_id, srv_f_forced_id: match by name
                    "-", // srv_fqdn
                    server.address().port(),
                    "-", // srvrecord
                    server.options().has("ssl") ? "1" : "0", // srv_use_ssl
                    "0 -", // srv_check_port, srv_check_addr
                    "- 0\n"); // srv_agent_addr, srv_agent_port
        }

        /** Empties the file. It isn't deleted, because HAProxy warns if it is missing. */
        void clear() throws IOException {
            Files.writeString(file, ServerState.EMPTY_FILE);
        }
    }
}
