package dev.pharos.haproxy.command;

import dev.pharos.client.model.KeyValue;
import dev.pharos.discovery.model.ServiceSnapshot;
import dev.pharos.formats.registry.DiscoveryKeys;
import dev.pharos.formats.registry.DiscoveryKeys.KeyType;
import dev.pharos.formats.registry.ServiceSettings;
import dev.pharos.haproxy.command.RenderPreview.Preview;
import dev.pharos.haproxy.files.AtomicFileWriter;
import dev.pharos.haproxy.files.LineDiff;
import dev.pharos.haproxy.files.TextFile;
import dev.pharos.haproxy.registry.RegistrySnapshot;
import dev.pharos.haproxy.status.StatusReport;
import dev.pharos.runtime.text.TerminalText;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * Shows which lines of the files come from which keys of a service. This works with any template: it renders the files
 * once without each key, and the lines that are missing then come from that key.
 */
@Command(name = "explain", description = "Tells which keys of a service, of which revisions, made which lines.")
final class ExplainCommand implements Callable<Integer> {
    @Mixin
    private CommonOptions options = new CommonOptions();

    @Parameters(paramLabel = "SERVICE")
    private String service = "";

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() throws Exception {
        PrintWriter out = spec.commandLine().getOut();
        try (RenderPreview preview = RenderPreview.open(options)) {
            Preview sight = preview.look(options.timeout);
            RegistrySnapshot snapshot = sight.snapshot();
            ServiceSnapshot serviceSnapshot = snapshot.members(service);
            if (serviceSnapshot.isEmpty()) {
                out.println("the registry has no service " + service + "; 'pharos services list' shows all");
                return 1;
            }
            out.println(service + ": " + serviceSnapshot);
            conflict(sight).ifPresent(reason -> out.println("conflict: " + reason));
            DiscoveryKeys keys = new DiscoveryKeys(options.registry.folder);
            for (KeyValue pair : preview.registry().catalog().rawSnapshot().withPrefix(keys.servicePrefix(service))) {
                out.println(TerminalText.line(pair.key().toUtf8() + " @" + pair.modRevision() + " "
                        + pair.value().toUtf8()));
                ServiceSnapshot without = keys.parse(pair.key())
                        .map(key -> key.keyType() == KeyType.SETTINGS
                                ? serviceSnapshot.with(ServiceSettings.EMPTY)
                                : serviceSnapshot.without(key.id()))
                        .orElse(serviceSnapshot);
                missing(preview, sight, snapshot.with(service, without)).forEach(out::println);
            }
            out.println("without the service as a whole, these would not be there:");
            missing(preview, sight, snapshot.without(service)).forEach(out::println);
            return 0;
        }
    }

    /**
     * Returns the conflict of the service. Conflicts between services are found here. Only the program that runs
     * HAProxy knows whether another program uses a port, so its report is read as well.
     */
    private Optional<String> conflict(Preview sight) throws IOException {
        Optional<String> seen =
                Optional.ofNullable(sight.renderResult().refused().get(service));
        return seen.isPresent()
                ? seen
                : StatusReport.conflict(
                        AtomicFileWriter.read(options.files.state().status()), service);
    }

    private static List<String> missing(RenderPreview preview, Preview sight, RegistrySnapshot without) {
        List<TextFile> whole = sight.renderResult().files();
        List<TextFile> less = preview.renderer().render(without).files();
        List<String> lines = new ArrayList<>();
        for (int i = 0; i < whole.size(); i++) {
            String file = String.valueOf(whole.get(i).path().getFileName());
            LineDiff.added(less.get(i).text(), whole.get(i).text())
                    .forEach(line -> lines.add("  " + file + ":" + line.number() + ": " + line.text()));
        }
        return lines;
    }
}
