package dev.pharos.server.chaos;

import dev.pharos.testkit.port.FreePort;

/** The ports of one member. They stay the same after a restart, as its clients expect. */
public record Ports(int client, int peer, int failpoints) {
    static Ports choose() {
        return new Ports(FreePort.next(), FreePort.next(), FreePort.next());
    }
}
