package dev.pharos.cli.etcd.commands;

import dev.pharos.cli.frame.Command;
import dev.pharos.cli.frame.CommandSyntax;
import dev.pharos.cli.frame.Flag;
import dev.pharos.cli.frame.GoNumberParser;
import dev.pharos.cli.frame.ParsedArguments;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.cli.frame.output.OutputBuffer;
import dev.pharos.runtime.process.ExitCode;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.text.ByteText;
import dev.pharos.runtime.text.GoStringLiterals;
import dev.pharos.wire.proto.etcdserverpb.Member;
import dev.pharos.wire.proto.etcdserverpb.MemberAddRequest;
import dev.pharos.wire.proto.etcdserverpb.MemberAddResponse;
import dev.pharos.wire.proto.etcdserverpb.MemberListRequest;
import dev.pharos.wire.proto.etcdserverpb.MemberPromoteRequest;
import dev.pharos.wire.proto.etcdserverpb.MemberRemoveRequest;
import dev.pharos.wire.proto.etcdserverpb.MemberUpdateRequest;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The commands that begin with {@code member}. */
public final class MemberCommands {

    private MemberCommands() {}

    /** {@code member add}: adds a member, and prints the settings with which it has to start. */
    public static Command add() {
        return Command.of(
                new CommandSyntax(
                        "member add",
                        "<name>",
                        "Adds a member into the cluster",
                        Flag.bool("learner", "indicates if the new member is raft learner"),
                        new Flag(
                                "peer-urls",
                                Flag.NO_SHORTHAND,
                                Flag.ValueType.STRINGS,
                                "",
                                "comma separated peer URLs for the new member.")),
                MemberCommands::add);
    }

    private static void add(RunningCommand command) throws InterruptedException {
        List<String> urls = peerUrls(command.arguments());
        String name = command.positional().get(0);
        MemberAddRequest request = MemberAddRequest.newBuilder()
                .addAllPeerURLs(urls)
                .setIsLearner(command.arguments().isTrue("learner"))
                .build();
        MemberAddResponse response =
                command.await(command.client().rpc().cluster().add(request, command.timeout()));
        command.format().memberAdded(response);
        if (command.format().name().equals("simple")) {
            printEnvironment(command.out(), name, command.arguments().string("peer-urls"), response);
        }
    }

    private static List<String> peerUrls(ParsedArguments arguments) {
        List<String> positional = arguments.positional();
        if (positional.isEmpty()) {
            throw ExitException.badArguments("member name not provided");
        }
        if (positional.size() > 1) {
            String more = positional.get(1).startsWith("http") ? ", did you mean --peer-urls=" + positional.get(1) : "";
            throw ExitException.badArguments("too many arguments" + more);
        }
        return PeerUrlArguments.parse(arguments);
    }

    private static void printEnvironment(OutputBuffer out, String name, String urls, MemberAddResponse response) {
        long added = response.getMember().getID();
        String cluster = response.getMembersList().stream()
                .flatMap(member -> member.getPeerURLsList().asByteStringList().stream()
                        .map(url -> nameOf(member, added, name) + "=" + ByteText.of(url)))
                .collect(Collectors.joining(","));
        out.line("");
        out.line("ETCD_NAME=" + GoStringLiterals.quote(name));
        out.line("ETCD_INITIAL_CLUSTER=" + GoStringLiterals.quote(cluster));
        out.line("ETCD_INITIAL_ADVERTISE_PEER_URLS=" + GoStringLiterals.quote(urls));
        out.line("ETCD_INITIAL_CLUSTER_STATE=\"existing\"");
    }

    private static String nameOf(Member member, long added, String name) {
        return member.getID() == added ? name : ByteText.of(member.getNameBytes());
    }

    /** {@code member list}: prints all members. */
    public static Command list() {
        return Command.of(
                new CommandSyntax(
                        "member list",
                        "",
                        "Lists all members in the cluster",
                        Flag.string("consistency", "l", "Linearizable(l) or Serializable(s)")),
                MemberCommands::list);
    }

    private static void list(RunningCommand command) throws InterruptedException {
        boolean linearizable = switch (command.arguments().string("consistency")) {
            case "l" -> true;
            case "s" -> false;
            default ->
                throw new ExitException(
                        ExitCode.BAD_FEATURE,
                        "unknown consistency flag \"" + command.arguments().string("consistency") + "\"");
        };
        MemberListRequest request =
                MemberListRequest.newBuilder().setLinearizable(linearizable).build();
        command.format().members(command.await(command.client().rpc().cluster().list(request, command.timeout())));
    }

    /** {@code member promote}: turns a learner into a voter. */
    public static Command promote() {
        return Command.of(
                new CommandSyntax("member promote", "<memberID>", "Promotes a non-voting member in the cluster"),
                MemberCommands::promote);
    }

    private static void promote(RunningCommand command) throws InterruptedException {
        long member = MemberArguments.memberId(command.positional(), "member ID is not provided");
        MemberPromoteRequest request =
                MemberPromoteRequest.newBuilder().setID(member).build();
        command.format()
                .memberPromoted(
                        member, command.await(command.client().rpc().cluster().promote(request, command.timeout())));
    }

    /** {@code member remove}: removes a member. */
    public static Command remove() {
        return Command.of(
                new CommandSyntax("member remove", "<memberID>", "Removes a member from the cluster"),
                MemberCommands::remove);
    }

    private static void remove(RunningCommand command) throws InterruptedException {
        long member = MemberArguments.memberId(command.positional(), "member ID is not provided");
        MemberRemoveRequest request =
                MemberRemoveRequest.newBuilder().setID(member).build();
        command.format()
                .memberRemoved(
                        member, command.await(command.client().rpc().cluster().remove(request, command.timeout())));
    }

    /** {@code member update}: changes the peer URLs of a member. */
    public static Command update() {
        return Command.of(
                new CommandSyntax(
                        "member update",
                        "<memberID>",
                        "Updates a member in the cluster",
                        new Flag(
                                "peer-urls",
                                Flag.NO_SHORTHAND,
                                Flag.ValueType.STRINGS,
                                "",
                                "comma separated peer URLs for the updated member.")),
                MemberCommands::update);
    }

    private static void update(RunningCommand command) throws InterruptedException {
        long member = MemberArguments.memberId(command.positional(), "member ID is not provided");
        List<String> urls = PeerUrlArguments.parse(command.arguments());
        MemberUpdateRequest request = MemberUpdateRequest.newBuilder()
                .setID(member)
                .addAllPeerURLs(urls)
                .build();
        command.format()
                .memberUpdated(
                        member, command.await(command.client().rpc().cluster().update(request, command.timeout())));
    }

    /** Parses and checks the flag {@code --peer-urls}. */
    private static final class PeerUrlArguments {
        private static final Pattern SCHEME = Pattern.compile("(https?|unixs?)://.*");
        private static final Pattern HOST_AND_PORT = Pattern.compile("https?://[^/?#]*:[0-9]*(/.*)?");
        private static final Pattern WITH_PATH = Pattern.compile("https?://[^/]*/.*");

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

    /** Parses the arguments of member commands. */
    private static final class MemberArguments {
        /**
         * The member id in the only argument.
         *
         * @throws ExitException if it isn't a member id; with this message if there isn't exactly one argument
         */
        static long memberId(List<String> positional, String message) {
            if (positional.size() != 1) {
                throw ExitException.badArguments(message);
            }
            try {
                return GoNumberParser.parseUint(positional.get(0), 16);
            } catch (IllegalArgumentException wrong) {
                throw ExitException.badArguments("bad member ID arg (" + wrong.getMessage() + "), expecting ID in Hex");
            }
        }
    }
}
