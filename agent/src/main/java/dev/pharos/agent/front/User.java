package dev.pharos.agent.front;

import dev.pharos.client.Client;
import dev.pharos.wire.value.KeyRange;

/**
 * The user behind a request.
 *
 * @param client has this user's permissions, and never those of the agent
 * @param rights for what the agent serves or does by itself
 */
public record User(String name, Client client, Rights rights) {
    /** Refuses the request unless the user may read all keys with this prefix. */
    public void requireRead(String prefix) {
        if (!rights.mayRead(prefix)) {
            throw denied("read " + prefix, "--calls SERVICE or --reads PREFIX");
        }
    }

    /** Refuses the request unless the user may write these keys. */
    public void requireWrite(KeyRange keys) {
        if (!rights.mayWrite(keys)) {
            throw denied("write " + keys.key().toUtf8(), "--keys PREFIX, or use the user of that service");
        }
    }

    private RefusedException denied(String what, String flags) {
        return new RefusedException(
                403,
                "Permission denied: the user " + name + " may not " + what + "; run pharos services grant " + name + " "
                        + flags);
    }
}
