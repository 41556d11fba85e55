package dev.pharos.cli.etcd.v2;

/** The exit codes of failed v2 commands, which differ from those of v3. */
enum V2ExitCode {
    /** Invalid arguments, and most failures of the commands for members and users. */
    ERROR(1),
    BAD_CONNECTION(2),
    UNKNOWN_COMMAND(3),
    SERVER_ERROR(4),
    UNHEALTHY(5);

    private final int number;

    V2ExitCode(int number) {
        this.number = number;
    }

    int number() {
        return number;
    }
}
