package dev.pharos.cli.etcd;

import java.util.Map;

/** Examples for the help pages of commands that need more than a list of flags. */
final class HelpExamples {
    private static final Map<String, String> EXAMPLES = Map.ofEntries(
            Map.entry("put", """
                    etcdctl put greeting hello
                    etcdctl put greeting <file            # reads the value from a file
                    etcdctl put -- -key -value            # after two dashes, nothing is a flag
                    """),
            Map.entry("get", """
                    etcdctl get greeting
                    etcdctl get app/ --prefix --keys-only
                    etcdctl get a d                       # keys from a up to, but not including, d
                    etcdctl get greeting --rev=2          # the value at revision 2
                    """),
            Map.entry("auth can-i", """
                    etcdctl auth can-i app read app/config        # prints yes, or no with exit status 1
                    etcdctl auth can-i app write app/ --prefix
                    """),
            Map.entry("del", """
                    etcdctl del greeting
                    etcdctl del app/ --prefix
                    etcdctl del a d --range               # keys from a up to, but not including, d
                    """),
            Map.entry("txn", """
                    etcdctl txn <<END
                    value("greeting") = "hello"
                    mod("greeting") > "1"

                    put greeting world

                    get greeting

                    END

                    The input has three parts: comparisons, requests if all of them are true, and requests otherwise.
                    An empty line ends each part. You can compare create, mod, version, value and lease with =, !=, <
                    and >.
                    """),
            Map.entry("watch", """
                    etcdctl watch greeting
                    etcdctl watch app/ --prefix --rev=1   # starts at revision 1
                    etcdctl watch app/ --prefix -- sh -c 'echo "$ETCD_WATCH_EVENT_TYPE $ETCD_WATCH_KEY"'
                    etcdctl watch -i                      # then type, for example: watch app/ --prefix
                    """),
            Map.entry("lease grant", """
                    etcdctl lease grant 30                # prints the lease ID, for put --lease
                    """),
            Map.entry("lock", """
                    etcdctl lock building                 # holds the lock until you press Ctrl-C
                    etcdctl lock building -- sh -c 'make && make install'
                    """),
            Map.entry("elect", """
                    etcdctl elect leader node1            # leads until you press Ctrl-C
                    etcdctl elect --listen leader
                    """),
            Map.entry("member add", """
                    etcdctl member add m2 --peer-urls=http://10.0.0.2:2380 --learner
                    """),
            Map.entry("member update", """
                    etcdctl member update 8e9e05c52164694d --peer-urls=http://10.0.0.2:2380
                    """),
            Map.entry("user add", """
                    etcdctl user add ann                  # asks for a password
                    etcdctl user add ann --interactive=false <file
                    """),
            Map.entry("role grant-permission", """
                    etcdctl role grant-permission app read greeting
                    etcdctl role grant-permission app readwrite app/ --prefix
                    """),
            Map.entry("snapshot save", """
                    etcdctl --endpoints=10.0.0.1:2379 snapshot save backup.db
                    """),
            Map.entry("downgrade enable", """
                    etcdctl downgrade validate 3.5
                    etcdctl downgrade enable 3.5
                    """),
            Map.entry("make-mirror", """
                    etcdctl make-mirror 10.0.1.1:2379 --prefix=app/ --dest-prefix=copy/
                    """),
            Map.entry("migrate-v2", """
                    etcdctl migrate-v2 --prefix /v2/ --dry-run
                    etcdctl migrate-v2 --prefix /v2/ --watch      # follows the changes until you press Ctrl-C
                    etcdctl migrate-v2 --prefix / --source-endpoints http://10.0.0.1:2379 --hidden /_coreos.com

                    Keys and directories whose names begin with an underscore are hidden: v2 doesn't list them, so
                    they are copied only if --hidden names them. Empty directories are not copied.
                    """),
            Map.entry("completion", """
                    source <(etcdctl completion bash)
                    etcdctl completion zsh >"${fpath[1]}/_etcdctl"
                    etcdctl completion fish | source
                    etcdctl completion powershell | Out-String | Invoke-Expression
                    """));

    private HelpExamples() {}

    /** The examples of a command; empty if it has none. */
    static String of(String path) {
        return EXAMPLES.getOrDefault(path, "");
    }
}
