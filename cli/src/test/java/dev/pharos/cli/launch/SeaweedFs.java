package dev.pharos.cli.launch;

import dev.pharos.testkit.await.Await;
import dev.pharos.testkit.port.FreePort;
import dev.pharos.testkit.selection.Prerequisites;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A real S3 server on loopback, with one user and the bucket {@code backups}. */
final class SeaweedFs implements AutoCloseable {
    private final Path folder;
    private final int port = FreePort.next();
    private final List<String> command = new ArrayList<>();
    private Process process;

    SeaweedFs(Path folder) throws IOException {
        this.folder = Files.createDirectories(folder);
        Path users = Files.writeString(folder.resolve("users.json"), """
                {"identities": [{"name": "backup", "actions": ["Admin", "Read", "Write", "List"],
                  "credentials": [{"accessKey": "id", "secretKey": "secret"}]}]}""");
        command.addAll(List.of(
                Prerequisites.program("weed").toString(),
                "server",
                "-dir=" + folder,
                "-ip=127.0.0.1",
                "-s3",
                "-s3.config=" + users));
        command.addAll(List.of(
                "-s3.port=" + port,
                "-s3.port.grpc=" + FreePort.next(),
                "-s3.port.iceberg=0",
                "-master.volumeSizeLimitMB=64",
                "-volume.max=100"));
        for (String part : List.of("master", "volume", "filer")) {
            command.addAll(
                    List.of("-" + part + ".port=" + FreePort.next(), "-" + part + ".port.grpc=" + FreePort.next()));
        }
        start();
    }

    Map<String, String> variables() {
        return Map.of(
                "AWS_ENDPOINT_URL",
                "http://127.0.0.1:" + port,
                "AWS_ACCESS_KEY_ID",
                "id",
                "AWS_SECRET_ACCESS_KEY",
                "secret");
    }

    /** Returns when it stores files. */
    void start() throws IOException {
        process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(
                        ProcessBuilder.Redirect.appendTo(folder.resolve("log").toFile()))
                .start();
        Await.until("SeaweedFS stores a file", () -> {
            put("");
            return put("/probe");
        });
    }

    private boolean put(String name) throws IOException {
        return new ProcessBuilder(
                                "curl",
                                "-sfm5",
                                "-o/dev/null",
                                "-XPUT",
                                "-d",
                                name,
                                "--aws-sigv4",
                                "aws:amz:us-east-1:s3",
                                "-u",
                                "id:secret",
                                "-H",
                                "x-amz-content-sha256: UNSIGNED-PAYLOAD",
                                "-H",
                                "Content-Type: text/plain",
                                "http://127.0.0.1:" + port + "/backups" + name)
                        .start()
                        .onExit()
                        .join()
                        .exitValue()
                == 0;
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
