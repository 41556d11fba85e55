package dev.pharos.runtime.budget;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.WireFormat;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.proto.etcdserverpb.Compare;
import dev.pharos.wire.proto.etcdserverpb.PutRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import dev.pharos.wire.proto.etcdserverpb.RequestOp;
import dev.pharos.wire.proto.etcdserverpb.TxnRequest;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Counts the fields of a request before it is parsed. A field of two bytes may become an object of fifty bytes or more,
 * so a request of an allowed length could take a large part of the heap.
 */
public final class FieldCount {
    /** Shorter requests are not counted, because the objects that they become are small enough. */
    public static final int UNCOUNTED_BYTES = 64 * 1024;

    private static final int MAX_FIELDS = 100_000;
    private static final int FIELD_BYTES = 64;

    /** An unknown field counts as this many, because protobuf needs much more time and memory to keep it. */
    private static final int UNKNOWN_FIELD_WEIGHT = 20;

    /** More fields than an operation of a transaction needs. */
    private static final int FIELDS_PER_OPERATION = 24;

    /** Deeper messages are rejected by the parser. */
    private static final int MAX_LEVELS = 1100;

    private final int maxOperations;
    private long left;

    private FieldCount(int maxOperations) {
        this.maxOperations = maxOperations;
        this.left = MAX_FIELDS + (long) FIELDS_PER_OPERATION * maxOperations;
    }

    /**
     * Counts the fields of a request without creating objects.
     *
     * @param maxOperations how many messages one field may hold; only transactions have such fields
     * @return the estimated heap size of the parsed request, without the content of its fields
     * @throws io.grpc.StatusRuntimeException if the request has too many operations or too many fields
     */
    public static long check(InputStream request, Descriptor type, int maxOperations) {
        FieldCount count = new FieldCount(maxOperations);
        long allowed = count.left;
        try {
            count.message(CodedInputStream.newInstance(request), type, MAX_LEVELS);
        } catch (IOException malformed) {
            // The parser fails at the same place and reports it.
        }
        return (allowed - count.left) * FIELD_BYTES;
    }

    /** Estimates the heap size of a parsed request. Strings may double in size, and a proposal is a copy. */
    public static long heapBytes(Message request) {
        return 2L * request.getSerializedSize() + FIELD_BYTES * objects(request);
    }

    private static long objects(Message message) {
        long count = 2 + objects(message.getUnknownFields());
        // Reflection is slow, especially in a new JVM, so the most common requests avoid it.
        if (message instanceof RangeRequest || message instanceof PutRequest || message instanceof Compare) {
            return count;
        } else if (message instanceof TxnRequest txn) {
            return count
                    + objects(txn.getCompareList())
                    + objects(txn.getSuccessList())
                    + objects(txn.getFailureList());
        } else if (message instanceof RequestOp operation) {
            return count
                    + switch (operation.getRequestCase()) {
                        case REQUEST_RANGE -> objects(operation.getRequestRange());
                        case REQUEST_PUT -> objects(operation.getRequestPut());
                        case REQUEST_DELETE_RANGE -> objects(operation.getRequestDeleteRange());
                        case REQUEST_TXN -> objects(operation.getRequestTxn());
                        case REQUEST_NOT_SET -> 0;
                    };
        }
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            boolean isMessage = field.getJavaType() == JavaType.MESSAGE;
            if (field.isRepeated()) {
                for (int i = message.getRepeatedFieldCount(field) - 1; i >= 0; i--) {
                    count += isMessage ? objects((Message) message.getRepeatedField(field, i)) : 1;
                }
            } else if (isMessage && message.hasField(field)) {
                count += objects((Message) message.getField(field));
            }
        }
        return count;
    }

    private static long objects(List<? extends Message> messages) {
        long count = 0;
        for (Message message : messages) {
            count += objects(message);
        }
        return count;
    }

    /** Each unknown field has a table of its own. */
    private static long objects(UnknownFieldSet unknown) {
        long count = 0;
        for (UnknownFieldSet.Field field : unknown.getSerializedSize() == 0
                ? List.<UnknownFieldSet.Field>of()
                : unknown.asMap().values()) {
            count += 5L
                    + field.getVarintList().size()
                    + field.getFixed32List().size()
                    + field.getFixed64List().size()
                    + field.getLengthDelimitedList().size();
            for (UnknownFieldSet group : field.getGroupList()) {
                count += 2 + objects(group);
            }
        }
        return count;
    }

    private void message(CodedInputStream in, Descriptor type, int maxLevels) throws IOException {
        Map<FieldDescriptor, Integer> operations = new HashMap<>();
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
            left -= field == null ? UNKNOWN_FIELD_WEIGHT : 1;
            // The API has no groups, and skipping one would leave its fields uncounted.
            if (left < 0 || WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_START_GROUP) {
                throw EtcdError.REQUEST_TOO_LARGE.toException();
            }
            if (field == null
                    || field.getJavaType() != JavaType.MESSAGE
                    || WireFormat.getTagWireType(tag) != WireFormat.WIRETYPE_LENGTH_DELIMITED
                    || maxLevels == 0) {
                in.skipField(tag);
                continue;
            }
            if (field.isRepeated() && operations.merge(field, 1, Integer::sum) > maxOperations) {
                throw EtcdError.TOO_MANY_OPERATIONS.toException();
            }
            int end = in.pushLimit(in.readRawVarint32());
            message(in, field.getMessageType(), maxLevels - 1);
            in.popLimit(end);
        }
    }
}
