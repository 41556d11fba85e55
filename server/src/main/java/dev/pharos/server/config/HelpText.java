package dev.pharos.server.config;

/** The text that {@code --help} prints. */
final class HelpText {
    /** The usage text, which also follows every error message about a flag. */
    static final String USAGE = """
            Usage:

              pharos [server] [flags]
                Start a member.

              pharos --version
                Show the version.

              pharos help server
                Show all flags. "pharos help" lists the other commands.

              pharos --config-file FILE
                Start a member with the options in a file. Other flags and variables are ignored.

            """;

    private static final String HEADER = """

            Every flag has an environment variable: --data-dir is ETCD_DATA_DIR or PHAROS_DATA_DIR.
            Write durations as 300ms, 5s or 1h30m, and booleans as --flag or --flag=false.
            """;

    private HelpText() {}

    static String flags(FlagTable table) {
        StringBuilder out = new StringBuilder(HEADER);
        for (FlagGroup group : table.groups()) {
            out.append('\n').append(group.title()).append(":\n");
            for (Flag flag : group.flags()) {
                out.append("  --")
                        .append(flag.name())
                        .append(" '")
                        .append(flag.defaultValue())
                        .append("'\n");
                out.append("    ").append(flag.description());
                out.append(
                        flag.noEffectReason().isEmpty()
                                ? "\n"
                                : " No effect in Pharos: " + flag.noEffectReason() + ".\n");
            }
        }
        return out.toString();
    }
}
