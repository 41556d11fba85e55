package dev.pharos.cli.etcd.commands;

import dev.pharos.cli.frame.ParsedArguments;
import dev.pharos.runtime.process.ExitCode;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.text.ByteText;
import java.util.List;
import java.util.regex.Pattern;

/** Parses and checks the flag {@code --peer-urls}. */
final class PeerUrlArguments {
    private static final Pattern SCHEME = Pattern.compile("(https?|unixs?)://.*");
    private static final Pattern HOST_AND_PORT = Pattern.compile("https?://[^/?#]*:[0-9]*(/.*)?");
    private static final Pattern WITH_PATH = Pattern.compile("https?://[^/]*/.*");

    private PeerUrlArguments() {}

    /** @throws ExitException if there are no URLs, or one is invalid */
    static List<String> parse(ParsedArguments arguments) {
        List<String> urls =
                arguments.strings("peer-urls").stream().map(String::strip).toList();
        if (urls.isEmpty()) {
            throw ExitException.badArguments("member peer urls not provided");
        }
        urls.forEach(PeerUrlArguments::check);
        return urls.stream().map(ByteText::toUnicode).toList();
    }

    private static void check(String url) {
        if (!SCHEME.matcher(url).matches()) {
            throw new ExitException(ExitCode.ERROR, "URL scheme must be http, https, unix, or unixs: " + url);
        }
        if (url.startsWith("http") && !HOST_AND_PORT.matcher(url).matches()) {
            throw new ExitException(ExitCode.ERROR, "URL address does not have the form \"host:port\": " + url);
        }
        if (WITH_PATH.matcher(url).matches()) {
            throw new ExitException(ExitCode.ERROR, "URL must not contain a path: " + url);
        }
    }
}
