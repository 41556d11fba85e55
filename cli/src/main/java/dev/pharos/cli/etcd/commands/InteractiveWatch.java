package dev.pharos.cli.etcd.commands;

import dev.pharos.cli.frame.ArgumentParser;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.cli.frame.ShellWords;
import dev.pharos.cli.frame.StandardInputReader;
import dev.pharos.cli.frame.UsageException;
import dev.pharos.client.internal.watch.WatchQueue;
import dev.pharos.runtime.process.ExitCode;
import dev.pharos.runtime.process.ExitException;
import java.util.List;
import java.util.Map;

/**
 * {@code watch --interactive}: reads watch requests from standard input while earlier watches continue. The thread of
 * the command reads the input, and a second thread prints the events.
 */
final class InteractiveWatch {
    private final WatchCommand watch;
    private final RunningCommand command;
    private final WatchQueue watchQueue;
    private final Map<String, String> environment;

    InteractiveWatch(WatchCommand watch, RunningCommand command, WatchQueue watchQueue) {
        this.watch = watch;
        this.command = command;
        this.watchQueue = watchQueue;
        this.environment = command.processContext().environment();
    }

    /** @throws ExitException at the end of the input */
    void run() {
        Thread showing = new Thread(this::showEvents, "show-events");
        showing.setDaemon(true);
        showing.start();
        StandardInputReader lines = new StandardInputReader(command);
        while (true) {
            String line = lines.nextLine()
                    .orElseThrow(
                            () -> new ExitException(ExitCode.INVALID_INPUT, "error reading watch request line: EOF"));
            execute(line);
        }
    }

    private void showEvents() {
        try {
            while (true) {
                watch.show(command, watchQueue.take());
            }
        } catch (ExitException ended) {
            command.abort(ended);
        } catch (InterruptedException ended) {
            // The program ends, and this thread holds nothing that needs cleanup.
            return;
        }
    }

    private void execute(String line) {
        List<String> words = splitWords(line);
        if (words.isEmpty()) {
            printError("Invalid command: " + line + " (watch and progress supported)");
            return;
        }
        switch (words.get(0)) {
            case "watch" -> addWatch(line, words.subList(1, words.size()));
            case "progress" -> watchQueue.requestProgress();
            default -> printError("Invalid command " + line + " (only support watch)");
        }
    }

    private static List<String> splitWords(String line) {
        try {
            return ShellWords.split(line);
        } catch (IllegalArgumentException badEscape) {
            throw new ExitException(ExitCode.INVALID_INPUT, String.valueOf(badEscape.getMessage()));
        }
    }

    private void addWatch(String line, List<String> words) {
        if (words.isEmpty()
                && environment.getOrDefault(WatchArguments.KEY_VARIABLE, "").isEmpty()) {
            printError("Invalid command " + line + " (command type or key is not provided)");
            return;
        }
        try {
            watch.add(watchQueue, WatchArguments.parse(ArgumentParser.parse(WatchCommand.FLAGS, words), environment));
        } catch (UsageException unknown) {
            throw ExitException.badArguments(unknown.text());
        } catch (IllegalArgumentException wrong) {
            printError("Invalid command " + line + " (" + wrong.getMessage() + ")");
        }
    }

    private void printError(String text) {
        command.err().line(text).flush();
    }
}
