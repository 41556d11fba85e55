package dev.pharos.cli.etcd.commands;

import dev.pharos.cli.frame.Command;
import dev.pharos.cli.frame.Flag;
import dev.pharos.cli.frame.GoNumberParser;
import dev.pharos.cli.frame.ParsedArguments;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.cli.frame.output.OutputBuffer;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.text.ByteText;
import dev.pharos.runtime.text.EtcdNumberFormat;
import dev.pharos.runtime.text.GoStringLiterals;
import dev.pharos.wire.proto.etcdserverpb.Member;
import dev.pharos.wire.proto.etcdserverpb.MemberAddRequest;
import dev.pharos.wire.proto.etcdserverpb.MemberAddResponse;
import dev.pharos.wire.proto.etcdserverpb.MemberListRequest;
import dev.pharos.wire.proto.etcdserverpb.MemberPromoteRequest;
import dev.pharos.wire.proto.etcdserverpb.MemberPromoteResponse;
import dev.pharos.wire.proto.etcdserverpb.MemberRemoveRequest;
import dev.pharos.wire.proto.etcdserverpb.MemberRemoveResponse;
import dev.pharos.wire.proto.etcdserverpb.MemberUpdateRequest;
import dev.pharos.wire.proto.etcdserverpb.MemberUpdateResponse;
import dev.pharos.wire.proto.etcdserverpb.ResponseHeader;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The commands that begin with {@code member}. */
public final class MemberCommands {
    private static final Pattern SCHEME = Pattern.compile("(https?|unixs?)://.*");
    private static final Pattern HOST_AND_PORT = Pattern.compile("https?://[^/?#]*:[0-9]*(/.*)?");
    private static final Pattern WITH_PATH = Pattern.compile("https?://[^/]*/.*");

    private MemberCommands() {}

    public static List<Command> all() {
        return List.of(
                Command.of(
                        "member add",
                        "<name>",
                        "Adds a member into the cluster",
                        MemberCommands::add,
                        Flag.bool("learner", "indicates if the new member is raft learner"),
                        Flag.strings("peer-urls", "", "comma separated peer URLs for the new member.")),
                Command.of(
                        "member list",
                        "",
                        "Lists all members in the cluster",
                        MemberCommands::list,
                        Flag.string("consistency", "l", "Linearizable(l) or Serializable(s)")),
                Command.of(
                        "member promote",
                        "<memberID>",
                        "Promotes a non-voting member in the cluster",
                        MemberCommands::promote),
                Command.of("member remove", "<memberID>", "Removes a member from the cluster", MemberCommands::remove),
                Command.of(
                        "member update",
                        "<memberID>",
                        "Updates a member in the cluster",
                        MemberCommands::update,
                        Flag.strings("peer-urls", "", "comma separated peer URLs for the updated member.")));
    }

    /** {@code member add}: adds a member, and prints the settings with which it has to start. */
    private static void add(RunningCommand command) throws InterruptedException {
        List<String> urls = peerUrls(command.arguments());
        String name = command.positional().get(0);
        MemberAddRequest request = MemberAddRequest.newBuilder()
                .addAllPeerURLs(urls)
                .setIsLearner(command.arguments().isTrue("learner"))
                .build();
        MemberAddResponse response = command.await(command.rpc().cluster().add(request, command.timeout()));
        Member added = response.getMember();
        String change = added.getIsLearner() ? "added as learner to" : "added to";
        command.format().confirmClusterChange(response, describe(added.getID(), change, response.getHeader()));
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
        return parsePeerUrls(arguments);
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

    private static void list(RunningCommand command) throws InterruptedException {
        boolean linearizable = !GetCommand.isSerializable(command.arguments());
        MemberListRequest request =
                MemberListRequest.newBuilder().setLinearizable(linearizable).build();
        command.format().members(command.await(command.rpc().cluster().list(request, command.timeout())));
    }

    private static void promote(RunningCommand command) throws InterruptedException {
        long member = memberId(command);
        MemberPromoteRequest request =
                MemberPromoteRequest.newBuilder().setID(member).build();
        MemberPromoteResponse response = command.await(command.rpc().cluster().promote(request, command.timeout()));
        command.format().confirmClusterChange(response, describe(member, "promoted in", response.getHeader()));
    }

    private static void remove(RunningCommand command) throws InterruptedException {
        long member = memberId(command);
        MemberRemoveRequest request =
                MemberRemoveRequest.newBuilder().setID(member).build();
        MemberRemoveResponse response = command.await(command.rpc().cluster().remove(request, command.timeout()));
        command.format().confirmClusterChange(response, describe(member, "removed from", response.getHeader()));
    }

    private static void update(RunningCommand command) throws InterruptedException {
        long member = memberId(command);
        List<String> urls = parsePeerUrls(command.arguments());
        MemberUpdateRequest request = MemberUpdateRequest.newBuilder()
                .setID(member)
                .addAllPeerURLs(urls)
                .build();
        MemberUpdateResponse response = command.await(command.rpc().cluster().update(request, command.timeout()));
        command.format().confirmClusterChange(response, describe(member, "updated in", response.getHeader()));
    }

    private static String describe(long member, String change, ResponseHeader header) {
        String cluster = EtcdNumberFormat.hexColumn(header.getClusterId());
        return "Member " + EtcdNumberFormat.hexColumn(member) + " " + change + " cluster " + cluster;
    }

    private static long memberId(RunningCommand command) {
        String word = command.onlyArgument("member ID is not provided");
        try {
            return GoNumberParser.parseUint(word, 16);
        } catch (IllegalArgumentException wrong) {
            throw ExitException.badArguments("bad member ID arg (" + wrong.getMessage() + "), expecting ID in Hex");
        }
    }

    /** @throws ExitException if there are no URLs, or one is invalid */
    private static List<String> parsePeerUrls(ParsedArguments arguments) {
        List<String> urls =
                arguments.strings("peer-urls").stream().map(String::strip).toList();
        if (urls.isEmpty()) {
            throw ExitException.badArguments("member peer urls not provided");
        }
        urls.forEach(MemberCommands::checkPeerUrl);
        return urls.stream().map(ByteText::toUnicode).toList();
    }

    private static void checkPeerUrl(String url) {
        if (!SCHEME.matcher(url).matches()) {
            throw ExitException.error("URL scheme must be http, https, unix, or unixs: " + url);
        }
        if (url.startsWith("http") && !HOST_AND_PORT.matcher(url).matches()) {
            throw ExitException.error("URL address does not have the form \"host:port\": " + url);
        }
        if (WITH_PATH.matcher(url).matches()) {
            throw ExitException.error("URL must not contain a path: " + url);
        }
    }
}
