package dev.pharos.samples;

import dev.pharos.client.Client;
import dev.pharos.client.kv.Compare;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.model.KeyValue;

/** Writes and reads keys, and changes a key only if no other client has changed it. */
public final class KvSample {
    private KvSample() {}

    public static void main(String... endpoints) throws InterruptedException {
        SampleCluster.run(endpoints, KvSample::run);
    }

    static void run(String... endpoints) throws InterruptedException {
        try (Client client = Client.connect(endpoints)) {
            client.kv().put("greeting", "hello");
            KeyValue seen = client.kv().get("greeting").orElseThrow();
            System.out.println(seen.value().toUtf8());

            Txn change = Txn.when(Compare.unchanged(seen)).then(Put.of("greeting", "hello, world"));
            System.out.println("changed: " + client.kv().commit(change).succeeded());
            System.out.println("changed again: " + client.kv().commit(change).succeeded());

            Get past = Get.key("greeting").atRevision(seen.modRevision());
            System.out.println("before: "
                    + client.kv().get(past).first().orElseThrow().value().toUtf8());
        }
    }
}
