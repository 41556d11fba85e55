package dev.pharos.server;

import dev.pharos.server.embedded.LocalServer;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;

/** The response to an HTTP request to a member. */
public record HttpPage(int status, String body) {
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    static HttpPage get(LocalServer member, String path) throws IOException, InterruptedException {
        return get(member.clientUrl() + path);
    }

    public static HttpPage get(String url) throws IOException, InterruptedException {
        HttpResponse<String> response =
                HTTP.send(HttpRequest.newBuilder(URI.create(url)).build(), BodyHandlers.ofString());
        return new HttpPage(response.statusCode(), response.body());
    }

    /** Sums up all series of the metrics page whose name and labels start with a prefix. */
    static double sumOfMetric(LocalServer member, String start) throws IOException, InterruptedException {
        return get(member, "/metrics")
                .body()
                .lines()
                .filter(line -> line.startsWith(start))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .sum();
    }
}
