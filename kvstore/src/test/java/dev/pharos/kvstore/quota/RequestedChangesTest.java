package dev.pharos.kvstore.quota;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;
import dev.pharos.wire.proto.etcdserverpb.InternalRaftRequest;
import org.junit.jupiter.api.Test;

final class RequestedChangesTest {
    @Test
    void only_the_more_expensive_branch_of_each_transaction_needs_space() throws Exception {
        RequestedChanges changes = RequestedChanges.of(TextFormat.parse("""
                txn {
                  success {request_txn {success {request_put {key: 'aaa'}} failure {request_put {key: 'bb'}}}}
                  success {request_put {key: 'cc'}}
                  failure {request_put {key: 'dddd'}}
                }""", InternalRaftRequest.class));

        assertThat(changes.sumOfPuts(put -> put.getKey().size())).isEqualTo(5);
        assertThat(changes.firstPutKey().toStringUtf8()).isEqualTo("aaa");
    }
}
