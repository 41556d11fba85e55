package dev.pharos.haproxy.runtime;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The current worker process of HAProxy, reached through its own socket or through the master's. Thread-safe; calls
 * block until HAProxy has responded.
 */
public final class HaproxyWorker {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** HAProxy reads a line into one buffer, which has 16 kB by default. */
    private static final int LINE_CHARACTERS = 8_000;

    private final ControlSocket socket;
    private final String prefix;

    private HaproxyWorker(ControlSocket socket, String prefix) {
        this.socket = socket;
        this.prefix = prefix;
    }

    /** Returns a worker that is reached through its own {@code stats socket}, which needs {@code level admin}. */
    static HaproxyWorker at(ControlSocket stats) {
        return new HaproxyWorker(stats, "");
    }

    /** Returns a worker that is reached through the master's socket, the value of HAProxy's option {@code -S}. */
    public static HaproxyWorker behind(ControlSocket master) {
        return new HaproxyWorker(master, "@1 ");
    }

    /**
     * Executes commands in this order, and returns their responses.
     *
     * @throws IOException if HAProxy doesn't respond; some of the commands may have been executed
     */
    public List<String> ask(List<RuntimeCommand> commands) throws IOException {
        List<String> answers = new ArrayList<>(commands.size());
        List<String> line = new ArrayList<>();
        int characters = 0;
        for (RuntimeCommand command : commands) {
            String text = prefix + command.text();
            if (characters + text.length() > LINE_CHARACTERS && !line.isEmpty()) {
                answers.addAll(send(line));
                line.clear();
                characters = 0;
            }
            line.add(text);
            characters += text.length() + 1;
        }
        answers.addAll(line.isEmpty() ? List.of() : send(line));
        return answers;
    }

    /** Executes one command, and returns its response. */
    String ask(String command) throws IOException {
        return send(List.of(prefix + command)).get(0);
    }

    private List<String> send(List<String> line) throws IOException {
        List<String> answers = split(socket.ask(String.join(";", line), TIMEOUT));
        if (answers.size() != line.size()) {
            throw new IOException(socket + " sent " + answers.size() + " responses to " + line.size() + " commands");
        }
        return answers;
    }

    /**
     * Executes commands in this order, and returns the first error. Later commands are executed even after an error.
     *
     * @throws IOException if HAProxy doesn't respond; some of the commands may have been executed
     */
    Optional<String> execute(List<RuntimeCommand> commands) throws IOException {
        List<String> answers = ask(commands);
        for (int each = 0; each < answers.size(); each++) {
            Optional<String> fault = commands.get(each).fault(answers.get(each));
            if (fault.isPresent()) {
                return fault;
            }
        }
        return Optional.empty();
    }

    @Override
    public String toString() {
        return "HAProxy at " + socket;
    }

    /** Splits the output of several commands. Each response ends with an empty line, and contains none. */
    private static List<String> split(String text) {
        List<String> answers = new ArrayList<>();
        int start = 0;
        int at = 0;
        while (at < text.length()) {
            int end = text.indexOf('\n', at);
            if (end == at) {
                answers.add(text.substring(start, at).stripTrailing());
                start = at + 1;
            }
            at = end < 0 ? text.length() : end + 1;
        }
        if (start < text.length()) {
            answers.add(text.substring(start).stripTrailing());
        }
        return answers;
    }
}
