package dev.pharos.recovery.archive;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.S3Object;

/** Keeps the files of a backup in a bucket of S3, or of a server with its API. */
final class S3Store implements ObjectStore {
    static final String SCHEME = "s3://";

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration SOCKET_TIMEOUT = Duration.ofSeconds(30);

    /** The SDK's socket timeout doesn't cover writes. An upload may take this long, and a second more for each step. */
    private static final Duration UPLOAD_TIMEOUT = Duration.ofSeconds(30);

    private static final long UPLOAD_STEP_BYTES = 256 << 10;

    private final String url;
    private final String bucket;
    private final String prefix;
    private final S3Client s3;

    /** @param environment has AWS' usual variables; without keys in it, the SDK looks for profiles and roles */
    S3Store(String url, Map<String, String> environment) {
        String[] parts = url.substring(SCHEME.length()).replaceFirst("/+$", "").split("/", 2);
        if (parts[0].isEmpty()) {
            throw new IllegalArgumentException(url + " has no bucket name; use s3://BUCKET/PREFIX");
        }
        this.url = url;
        this.bucket = parts[0];
        this.prefix = parts.length == 1 ? "" : parts[1] + "/";
        this.s3 = connect(environment);
    }

    private static S3Client connect(Map<String, String> environment) {
        S3ClientBuilder builder = S3Client.builder()
                .httpClientBuilder(UrlConnectionHttpClient.builder()
                        .connectionTimeout(CONNECT_TIMEOUT)
                        .socketTimeout(SOCKET_TIMEOUT))
                // The files have checksums of their own, and many servers do not support AWS' newer checksums.
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED);
        Optional<String> endpoint = variable(environment, "AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL");
        if (endpoint.isPresent() && !endpoint.get().matches("https?://.+")) {
            throw new IllegalArgumentException("AWS_ENDPOINT_URL must begin with https:// or http://");
        }
        endpoint.ifPresent(
                server -> builder.endpointOverride(URI.create(server)).forcePathStyle(true));
        variable(environment, "AWS_REGION", "AWS_DEFAULT_REGION")
                .or(() -> endpoint.map(server -> Region.US_EAST_1.id()))
                .ifPresent(region -> builder.region(Region.of(region)));
        Optional<String> secret = variable(environment, "AWS_SECRET_ACCESS_KEY");
        variable(environment, "AWS_ACCESS_KEY_ID")
                .filter(id -> secret.isPresent() && !environment.containsKey("AWS_SESSION_TOKEN"))
                .ifPresent(id -> builder.credentialsProvider(
                        StaticCredentialsProvider.create(AwsBasicCredentials.create(id, secret.orElseThrow()))));
        try {
            return builder.build();
        } catch (SdkException noRegion) {
            throw new IllegalArgumentException(
                    "no S3 region is set; set AWS_REGION for AWS, or AWS_ENDPOINT_URL for another server", noRegion);
        }
    }

    private static Optional<String> variable(Map<String, String> environment, String... names) {
        return Stream.of(names)
                .map(name -> environment.getOrDefault(name, ""))
                .filter(value -> !value.isEmpty())
                .findFirst();
    }

    @Override
    public List<String> list(String directory, String after) throws IOException {
        String start = prefix + directory + "/";
        return call(
                directory,
                () -> s3
                        .listObjectsV2Paginator(request ->
                                request.bucket(bucket).prefix(start).startAfter(after.isEmpty() ? null : start + after))
                        .contents()
                        .stream()
                        .map(S3Object::key)
                        .map(key -> key.substring(start.length()))
                        .sorted()
                        .toList());
    }

    @Override
    public InputStream read(String name) throws IOException {
        return call(name, () -> s3.getObject(request -> request.bucket(bucket).key(prefix + name)));
    }

    @Override
    public void write(String name, Path content) throws IOException {
        Duration timeout = UPLOAD_TIMEOUT.plusSeconds(Files.size(content) / UPLOAD_STEP_BYTES);
        call(
                name,
                () -> s3.putObject(
                        request -> request.bucket(bucket)
                                .key(prefix + name)
                                .overrideConfiguration(limits -> limits.apiCallTimeout(timeout)),
                        content));
    }

    /** Deletes one file at a time, because a bulk delete needs a checksum on which servers disagree. */
    @Override
    public void delete(List<String> names) throws IOException {
        for (String name : names) {
            call(name, () -> s3.deleteObject(request -> request.bucket(bucket).key(prefix + name)));
        }
    }

    private <T> T call(String name, Supplier<T> request) throws IOException {
        try {
            return request.get();
        } catch (NoSuchKeyException missing) {
            throw new NoSuchFileException(SCHEME + bucket + "/" + prefix + name);
        } catch (SdkException | UncheckedIOException failure) {
            String reason = String.valueOf(failure.getMessage());
            throw new IOException(
                    SCHEME + bucket + "/" + prefix + name + ": "
                            + (reason.startsWith("Unable to load credentials")
                                    ? "no credentials found; set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY"
                                    : reason),
                    failure);
        }
    }

    @Override
    public void close() {
        s3.close();
    }

    @Override
    public String toString() {
        return url;
    }
}
