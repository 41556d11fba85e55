package dev.pharos.recipes;

import dev.pharos.client.Client;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.Get.SortField;
import dev.pharos.client.model.KeyValue;
import dev.pharos.testkit.await.Await;
import java.util.List;

/** All keys with a prefix, for tests that wait until they are as expected. */
public record PrefixKeys(Client client, String prefix) {
    /** The keys in the order of their create revisions. */
    public List<KeyValue> list() {
        return client.kv()
                .get(Get.prefix(prefix).ascendingBy(SortField.CREATE_REVISION))
                .keyValues();
    }

    public List<String> names() {
        return list().stream().map(pair -> pair.key().toUtf8()).toList();
    }

    /** Polls instead of watching, so that the servers' watch metrics aren't affected. */
    public void awaitCount(int count) {
        Await.until(() -> list().size() == count);
    }
}
