package dev.pharos.haproxy.runtime;

import dev.pharos.haproxy.config.BackendSection;
import dev.pharos.haproxy.config.HaproxyConfig;
import dev.pharos.haproxy.config.ServerLine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * HAProxy's {@code server-state-file}. A new process regards every server as healthy until a health check fails. This
 * file tells it which ones the old process had found dead, so that those get no requests.
 *
 * <p>For HAProxy, the file has priority over the configuration, even for ports and weights. So it contains only dead
 * servers, with the addresses of the new configuration, and it is emptied after the reload.
 */
public final class ServerStateFile {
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
