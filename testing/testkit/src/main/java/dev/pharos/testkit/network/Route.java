package dev.pharos.testkit.network;

/** The direction from one member to another one; both are names. */
public record Route(String from, String to) {
    Route back() {
        return new Route(to, from);
    }
}
