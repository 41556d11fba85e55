package dev.pharos.cli.etcdctl.member;

import dev.pharos.cli.arguments.CommandSyntax;
import dev.pharos.cli.arguments.Flag;
import dev.pharos.cli.arguments.ParsedArguments;
import dev.pharos.cli.output.OutputBuffer;
import dev.pharos.cli.runtime.Command;
import dev.pharos.cli.runtime.ExitException;
import dev.pharos.cli.runtime.RunningCommand;
import dev.pharos.cli.text.ByteText;
import dev.pharos.cli.text.GoStrings;
import dev.pharos.wire.proto.etcdserverpb.Member;
import dev.pharos.wire.proto.etcdserverpb.MemberAddRequest;
import dev.pharos.wire.proto.etcdserverpb.MemberAddResponse;
import java.util.List;
import java.util.stream.Collectors;

/** {@code member add}: adds a member, and prints the settings with which it has to start. */
public final class MemberAddCommand implements Command {
    @Override
    public CommandSyntax syntax() {
        return new CommandSyntax(
                "member add",
                "<name>",
                "Adds a member into the cluster",
                Flag.bool("learner", "indicates if the new member is raft learner"),
                new Flag(
                        "peer-urls",
                        Flag.NO_SHORTHAND,
                        Flag.ValueType.STRINGS,
                        "",
                        "comma separated peer URLs for the new member."));
    }

    @Override
    public void run(RunningCommand command) throws InterruptedException {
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
        out.line("ETCD_NAME=" + GoStrings.quote(name));
        out.line("ETCD_INITIAL_CLUSTER=" + GoStrings.quote(cluster));
        out.line("ETCD_INITIAL_ADVERTISE_PEER_URLS=" + GoStrings.quote(urls));
        out.line("ETCD_INITIAL_CLUSTER_STATE=\"existing\"");
    }

    private static String nameOf(Member member, long added, String name) {
        return member.getID() == added ? name : ByteText.of(member.getNameBytes());
    }
}
