package dev.pharos.client;

import dev.pharos.client.internal.Attachments;
import dev.pharos.client.internal.BackgroundTasks;
import dev.pharos.client.internal.CallbackDispatcher;
import dev.pharos.client.internal.Namespace;
import dev.pharos.client.internal.channel.RecipeRpc;
import dev.pharos.wire.Internal;
import dev.pharos.wire.internal.tls.ClientTls;
import java.util.Map;

/**
 * Gives other Pharos packages access to the internals of this package.
 *
 * @hidden
 */
@Internal
public final class InternalClients {
    private InternalClients() {}

    public static Client forUser(Client client, Credentials credentials) {
        return client.forUser(credentials);
    }

    public static Namespace namespace(Client client) {
        return client.namespace();
    }

    public static CallbackDispatcher dispatcher(Client client) {
        return client.dispatcher();
    }

    public static BackgroundTasks background(Client client) {
        return client.background();
    }

    public static Attachments attachments(Client client) {
        return client.attachments();
    }

    public static Map<String, String> withCredentialsFile(Map<String, String> flags, Map<String, String> environment) {
        return ConnectionFlags.withCredentialsFile(flags, environment);
    }

    public static ClientTls toClientTls(TlsOptions tls) {
        return tls.toClientTls();
    }

    public static RecipeRpc recipeRpc(Client client) {
        return client.recipeRpc();
    }
}
