package dev.pharos.wire.internal.platform;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A process that outlives the program that started it. It is identified by its ID and its start time, so that a later
 * process with the same ID never gets a signal.
 *
 * @param startTime in a unit that depends on the system
 */
public record DetachedProcess(OperatingSystem system, long pid, String startTime) {
    // Indexes among the fields of /proc/PID/stat that follow the program's name.
    private static final int STATE = 0;
    private static final int THREADS = 17;
    private static final int START_TIME = 19;

    /** What a process is doing. */
    public enum State {
        RUNNING,
        FROZEN,
        /** Its first thread has ended. It keeps its sockets and file locks until the others have, seconds later. */
        DYING,
        ENDED
    }

    /** Starts a process without input, which a hangup or an interrupt of this terminal does not reach. */
    public static DetachedProcess start(OperatingSystem system, ProcessBuilder builder) throws IOException {
        List<String> command = new ArrayList<>(
                switch (system) {
                    case LINUX -> List.of("setsid");
                    case MAC -> List.of("/bin/sh", "-c", "trap '' HUP INT; exec \"$@\"", "sh");
                    // A process whose streams are all redirected gets a hidden console of its own.
                    case WINDOWS -> List.<String>of();
                });
        command.addAll(builder.command());
        long pid = builder.command(command)
                .redirectInput(OperatingSystem.nullDevice())
                .start()
                .pid();
        return new DetachedProcess(system, pid, startTimeOf(system, pid).orElse("unknown"));
    }

    /** Java's start time on Linux depends on the boot time, which shifts when the clock is adjusted. */
    private static Optional<String> startTimeOf(OperatingSystem system, long pid) {
        return system == OperatingSystem.LINUX
                ? stat(pid).map(fields -> fields[START_TIME])
                : ProcessHandle.of(pid)
                        .filter(ProcessHandle::isAlive)
                        .flatMap(process -> process.info().startInstant())
                        .map(start -> Long.toString(start.toEpochMilli()));
    }

    private static Optional<String[]> stat(long pid) {
        return ProcFileSystem.read(pid + "/stat")
                .map(line -> line.substring(line.lastIndexOf(')') + 2).split(" ", -1));
    }

    public State state() {
        if (!startTimeOf(system, pid).equals(Optional.of(startTime))) {
            return State.ENDED;
        }
        return switch (system) {
            case LINUX ->
                stat(pid)
                        .map(fields -> stateOf(fields[STATE], Integer.parseInt(fields[THREADS])))
                        .orElse(State.ENDED);
            case MAC ->
                stateOf(
                        Processes.outputIfAvailable("/bin/ps", "-o", "state=", "-p", Long.toString(pid))
                                .orElse("")
                                .strip(),
                        1);
            case WINDOWS -> State.RUNNING;
        };
    }

    private static State stateOf(String letters, int threads) {
        if (letters.startsWith("Z")) {
            return threads > 1 ? State.DYING : State.ENDED;
        }
        return letters.startsWith("T") ? State.FROZEN : State.RUNNING;
    }

    /** Asks the process to shut down. Windows has no such request, so it is killed there. */
    public void stop() throws IOException, InterruptedException {
        if (system == OperatingSystem.WINDOWS) {
            kill();
        } else if (signal("TERM")) {
            // A frozen process handles the signal only when it continues.
            signal("CONT");
        }
    }

    public void kill() throws IOException, InterruptedException {
        if (system != OperatingSystem.WINDOWS) {
            signal("KILL");
        } else if (state() != State.ENDED) {
            ProcessHandle.of(pid).ifPresent(Processes::terminate);
        }
    }

    /**
     * Suspends or resumes the process, and returns false if it has ended.
     *
     * @param wanted {@code FROZEN} or {@code RUNNING}
     * @throws IllegalStateException on Windows
     */
    public boolean changeTo(State wanted) throws IOException, InterruptedException {
        if (system == OperatingSystem.WINDOWS) {
            throw new IllegalStateException("processes cannot be frozen on Windows; kill the process instead");
        }
        return signal(wanted == State.FROZEN ? "STOP" : "CONT");
    }

    private boolean signal(String name) throws IOException, InterruptedException {
        return state() != State.ENDED && Processes.signal(name, pid);
    }
}
