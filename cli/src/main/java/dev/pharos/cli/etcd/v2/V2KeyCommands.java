package dev.pharos.cli.etcd.v2;

import dev.pharos.cli.etcd.v2.V2Context.V2ExitCode;
import dev.pharos.cli.etcd.v2.client.V2CallException;
import dev.pharos.cli.etcd.v2.client.V2NodeReader;
import dev.pharos.cli.etcd.v2.client.V2Request;
import dev.pharos.cli.etcd.v2.client.V2Response.V2KeysResult;
import dev.pharos.cli.etcd.v2.client.V2ResponseNode;
import dev.pharos.cli.etcd.v2.client.V2Watch;
import dev.pharos.cli.frame.ChildProcess;
import dev.pharos.cli.frame.ParsedArguments;
import dev.pharos.cli.frame.output.OutputBuffer;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.text.ByteText;
import dev.pharos.runtime.text.JsonText;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The v2 commands that read, write and watch keys and directories, and their three output formats. */
final class V2KeyCommands {
    private final V2Context context;
    private final ParsedArguments arguments;
    private final OutputBuffer out;

    V2KeyCommands(V2Context context) {
        this.context = context;
        this.arguments = context.arguments();
        this.out = context.out();
    }

    void run(String command) throws InterruptedException {
        try {
            switch (command) {
                case "set" -> print(send(conditional(write("PUT"), "swap-with-value", "swap-with-index")));
                case "update" -> print(send(write("PUT").query("prevExist", "true")));
                case "mk" -> make();
                case "mkdir" -> printUnlessSimple(send(writeDirectory().query("prevExist", "false")));
                case "setdir" -> printUnlessSimple(send(writeDirectory()));
                case "updatedir" -> printUnlessSimple(send(writeDirectory().query("prevExist", "true")));
                case "rm" -> remove();
                case "rmdir" ->
                    printRemoval(send(V2Request.forKey("DELETE", key()).query("dir", "true")));
                case "get" -> get();
                case "ls" -> list();
                case "watch" -> watch();
                case "exec-watch" -> execWatch();
                default -> throw new IllegalArgumentException("unknown command " + command);
            }
        } catch (V2CallException failure) {
            throw context.fail(V2ExitCode.SERVER_ERROR, failure);
        }
    }

    private V2KeysResult send(V2Request request) throws InterruptedException {
        return context.send(request).event();
    }

    private String key() {
        if (arguments.positional().isEmpty()) {
            throw context.fail(V2ExitCode.ERROR, "key required");
        }
        return arguments.positional().get(0);
    }

    /** The second argument, or else all of standard input. */
    private String value() {
        if (arguments.positional().size() > 1) {
            return arguments.positional().get(1);
        }
        try {
            String input = ByteText.of(context.command().processContext().in().readAllBytes());
            if (!input.isEmpty()) {
                return input;
            }
        } catch (IOException closed) {
            // Reported below, like empty input.
        }
        throw context.fail(V2ExitCode.ERROR, "value required");
    }

    private V2Request write(String method) {
        return withTtl(V2Request.forKey(method, key()).form("value", value()));
    }

    private V2Request writeDirectory() {
        return withTtl(V2Request.forKey("PUT", key()).query("dir", "true"));
    }

    private V2Request withTtl(V2Request request) {
        long ttl = arguments.integer("ttl");
        return ttl > 0 ? request.form("ttl", Long.toString(ttl)) : request;
    }

    private V2Request conditional(V2Request request, String valueFlag, String indexFlag) {
        if (!arguments.string(valueFlag).isEmpty()) {
            request.query("prevValue", arguments.string(valueFlag));
        }
        long index = arguments.integer(indexFlag);
        return index == 0 ? request : request.query("prevIndex", Long.toUnsignedString(index));
    }

    private void make() throws InterruptedException {
        print(send(arguments.isTrue("in-order") ? write("POST") : write("PUT").query("prevExist", "false")));
    }

    private void remove() throws InterruptedException {
        V2Request request = conditional(V2Request.forKey("DELETE", key()), "with-value", "with-index");
        for (String flag : List.of("dir", "recursive")) {
            if (arguments.isTrue(flag)) {
                request.query(flag, "true");
            }
        }
        printRemoval(send(request));
    }

    private V2Request read(String key, boolean isRecursive) {
        return V2Request.forKey("GET", key)
                .query("recursive", Boolean.toString(isRecursive))
                .query("sorted", Boolean.toString(arguments.isTrue("sort")))
                .query("quorum", Boolean.toString(arguments.isTrue("quorum")));
    }

    private void get() throws InterruptedException {
        V2KeysResult event = send(read(key(), false));
        if (event.node().isDirectory()) {
            throw ExitException.error(event.node().key() + ": is a directory");
        }
        print(event);
    }

    private void list() throws InterruptedException {
        V2Request request = read(arguments.positional().isEmpty() ? "/" : key(), arguments.isTrue("recursive"));
        if (!isSimple()) {
            print(send(request));
            return;
        }
        String directorySuffix = arguments.isTrue("slash") ? "/" : "";
        V2NodeReader listing = new V2NodeReader(context.client(), request);
        V2ResponseNode requested = listing.next().orElseThrow();
        if (!requested.isDirectory()) {
            out.line(requested.key());
        }
        for (Optional<V2ResponseNode> node = listing.next(); node.isPresent(); node = listing.next()) {
            out.print(node.get().key()).line(node.get().isDirectory() ? directorySuffix : "");
        }
    }

    private V2Watch startWatch(String key) throws InterruptedException {
        long afterIndex = arguments.integer("after-index");
        V2Watch.Scope scope = arguments.isTrue("recursive") ? V2Watch.Scope.SUBTREE : V2Watch.Scope.KEY;
        context.succeedOnSignal();
        return new V2Watch(context.client(), key, scope, afterIndex == 0 ? 0 : afterIndex + 1);
    }

    private void watch() throws InterruptedException {
        V2Watch watch = startWatch(key());
        boolean isDone = false;
        while (!isDone) {
            V2KeysResult event = watch.next();
            if (!event.node().isDirectory()) {
                if (arguments.isTrue("recursive")) {
                    out.line("[" + event.action() + "] " + event.node().key());
                }
                print(event);
                out.flush();
                isDone = !arguments.isTrue("forever");
            }
        }
    }

    private void execWatch() throws InterruptedException {
        List<String> words = arguments.positional();
        if (words.size() < 2) {
            throw context.fail(V2ExitCode.ERROR, "key and command to exec required");
        }
        // As in etcd's tool, the key is the last argument unless it stands before two dashes.
        boolean isKeyFirst = arguments.countAfterDashes() >= 0 && arguments.countAfterDashes() < words.size();
        List<String> program = isKeyFirst ? words.subList(1, words.size()) : words.subList(0, words.size() - 1);
        V2Watch watch = startWatch(words.get(isKeyFirst ? 0 : words.size() - 1));
        while (true) {
            V2KeysResult event = watch.next();
            V2ResponseNode node = event.node();
            if (node.isDirectory()) {
                context.command().printDiagnostic("Ignored dir " + node.key() + " change");
            } else if ((node.key() + node.value()).indexOf('\0') >= 0) {
                throw ExitException.error(node.key() + " has a zero byte, which environment variables cannot hold");
            } else {
                Map<String, String> variables = Map.of(
                        "ETCD_WATCH_ACTION", event.action(),
                        "ETCD_WATCH_MODIFIED_INDEX", Long.toString(node.modifiedIndex()),
                        "ETCD_WATCH_KEY", node.key(),
                        "ETCD_WATCH_VALUE", node.value());
                ChildProcess.startWithoutInput(context.command(), program, variables);
            }
        }
    }

    private boolean isSimple() {
        return arguments.string("output").equals("simple");
    }

    private void printUnlessSimple(V2KeysResult event) {
        if (!isSimple()) {
            print(event);
        }
    }

    private void printRemoval(V2KeysResult event) {
        if (!event.node().isDirectory() || !isSimple()) {
            print(event);
        }
    }

    private void print(V2KeysResult event) {
        String format = arguments.string("output");
        switch (format) {
            case "simple" ->
                out.line(isDelete(event) ? previousValue(event) : event.node().value());
            case "extended" -> printExtended(event);
            case "json" -> printJson(event);
            default -> context.command().printDiagnostic("Unsupported output format: " + format);
        }
    }

    /** Only an unconditional removal counts: after the others, etcd's tool prints the empty value. */
    private static boolean isDelete(V2KeysResult event) {
        return event.action().equals("delete");
    }

    private static String previousValue(V2KeysResult event) {
        return "PrevNode.Value: " + event.previous().map(V2ResponseNode::value).orElse("");
    }

    private void printExtended(V2KeysResult event) {
        V2ResponseNode node = event.node();
        out.line("Key: " + node.key());
        out.line("Created-Index: " + node.createdIndex()).line("Modified-Index: " + node.modifiedIndex());
        if (event.previous().isPresent()) {
            out.line(previousValue(event));
        }
        out.line("TTL: " + node.ttlSeconds()).line("Index: " + event.storeIndex());
        if (!isDelete(event)) {
            out.line("").line(node.value());
        }
    }

    private void printJson(V2KeysResult event) {
        JsonText json = new JsonText().open('{').name("action").string(event.action());
        append(json.name("node"), event.node());
        json.name("prevNode");
        event.previous().ifPresentOrElse(previous -> append(json, previous), json::nullValue);
        out.line(json.close('}').toString());
    }

    private static void append(JsonText json, V2ResponseNode node) {
        json.open('{').name("key").string(node.key());
        if (node.isDirectory()) {
            json.name("dir").bool(true);
        }
        json.name("value").string(node.value()).name("nodes");
        if (node.children().isEmpty()) {
            json.nullValue();
        } else {
            json.open('[');
            node.children().forEach(child -> append(json, child));
            json.close(']');
        }
        json.name("createdIndex").number(node.createdIndex());
        json.name("modifiedIndex").number(node.modifiedIndex());
        if (node.hasTtl()) {
            json.name("expiration").string(node.expiration());
        }
        if (node.ttlSeconds() != 0) {
            json.name("ttl").number(node.ttlSeconds());
        }
        json.close('}');
    }
}
