package io.millrace.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.model.delay.DelayedAnswer;
import io.millrace.model.delay.DelayedPosition;
import io.millrace.model.delay.DelayedQuery;
import io.millrace.model.delay.DelayedRecord;
import io.millrace.model.record.LogRecord;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/// Queries about delayed records and their answers, as tagged fields of ListOffsets, and of DeleteRecords for a
/// purge. So the rights on the topic and the audit log apply. A request names one topic and the partition -1,
/// which older nodes refuse.
public final class DelayedRecordsField {
    /// Stands for all partitions of `__delayed_records`, wherever their leaders are.
    public static final int ALL_LOGS = -1;

    private static final short LIST_OFFSETS_VERSION = 7;
    private static final short DELETE_RECORDS_VERSION = 2;
    private static final int NO_PARTITION = -1;
    private static final int NULL_LENGTH = -1;
    /// The numbers of a query, of an answer, or of one of its records take less than this.
    private static final int NUMBERS_BYTES = 64;

    private static final byte COUNTED = 0;
    private static final byte LISTED = 1;
    private static final byte FAILED = 2;

    /// A query, and what it is about.
    ///
    /// @param topicId the query fails if the topic has another id; the zero id for any
    /// @param log     a partition of `__delayed_records` that the node leads, or [#ALL_LOGS]
    public record Question(String topic, Uuid topicId, int log, DelayedQuery query) {
        public ApiKeys api() {
            return query instanceof DelayedQuery.Purge ? ApiKeys.DELETE_RECORDS : ApiKeys.LIST_OFFSETS;
        }

        public short version() {
            return query instanceof DelayedQuery.Purge ? DELETE_RECORDS_VERSION : LIST_OFFSETS_VERSION;
        }
    }

    private DelayedRecordsField() {}

    /// The request that asks a question.
    public static ApiMessage request(Question question) {
        var out = ByteBuffer.allocate(NUMBERS_BYTES)
                .putLong(question.topicId().getMostSignificantBits())
                .putLong(question.topicId().getLeastSignificantBits())
                .putInt(question.log());
        if (question.query() instanceof DelayedQuery.Page(var after, int max)) put(after, out.putInt(max));
        else out.putInt(0);
        var request = question.query() instanceof DelayedQuery.Purge
                ? deleteRecords(question.topic())
                : listOffsets(question.topic());
        add(out, request);
        return request;
    }

    private static ApiMessage listOffsets(String name) {
        var topic = new ListOffsetsRequestData.ListOffsetsTopic().setName(name);
        topic.partitions()
                .add(new ListOffsetsRequestData.ListOffsetsPartition()
                        .setPartitionIndex(NO_PARTITION)
                        .setTimestamp(-1));
        var request = new ListOffsetsRequestData().setReplicaId(-1);
        request.topics().add(topic);
        return request;
    }

    private static ApiMessage deleteRecords(String name) {
        var topic = new DeleteRecordsRequestData.DeleteRecordsTopic().setName(name);
        topic.partitions().add(new DeleteRecordsRequestData.DeleteRecordsPartition().setPartitionIndex(NO_PARTITION));
        var request = new DeleteRecordsRequestData();
        request.topics().add(topic);
        return request;
    }

    /// Empty if the request asks no valid question.
    public static Optional<Question> question(ApiMessage request) {
        var field = PrivateTag.DELAYED_RECORDS.find(request);
        if (field.isEmpty()) return Optional.empty();
        var topics = switch (request) {
            case ListOffsetsRequestData list ->
                list.topics().stream().map(topic -> topic.name()).toList();
            case DeleteRecordsRequestData delete ->
                delete.topics().stream().map(topic -> topic.name()).toList();
            default -> List.<String>of();
        };
        if (topics.size() != 1) return Optional.empty();
        var in = field.get();
        try {
            var topicId = new Uuid(in.getLong(), in.getLong());
            int log = in.getInt();
            var query = request instanceof DeleteRecordsRequestData ? new DelayedQuery.Purge() : countOrPage(in);
            return Optional.of(new Question(topics.getFirst(), topicId, log, query));
        } catch (BufferUnderflowException | IllegalArgumentException _) {
            return Optional.empty(); // then it is an ordinary request
        }
    }

    private static DelayedQuery countOrPage(ByteBuffer in) {
        int max = in.getInt();
        return max == 0 ? new DelayedQuery.Count() : new DelayedQuery.Page(position(in), max);
    }

    /// Adds the answer to an empty response.
    public static void write(DelayedAnswer answer, ApiMessage response) {
        var content = switch (answer) {
            case DelayedAnswer.Counted(long records, long nextDueMs) ->
                ByteBuffer.allocate(NUMBERS_BYTES).put(COUNTED).putLong(records).putLong(nextDueMs);
            case DelayedAnswer.Listed listed -> encode(listed);
            case DelayedAnswer.Failed(var code, var reason) -> {
                var text = UTF_8.encode(reason);
                yield ByteBuffer.allocate(NUMBERS_BYTES + text.remaining())
                        .put(FAILED)
                        .putShort(code.code())
                        .put(text);
            }
        };
        add(content, response);
    }

    private static ByteBuffer encode(DelayedAnswer.Listed listed) {
        long sizeBytes = NUMBERS_BYTES;
        for (var delayed : listed.records()) sizeBytes += NUMBERS_BYTES + delayed.sizeBytes();
        var out = ByteBuffer.allocate(Math.toIntExact(sizeBytes)).put(LISTED).put((byte) (listed.hasMore() ? 1 : 0));
        for (var delayed : listed.records()) {
            var record = delayed.record();
            put(delayed.position(), out);
            out.put((byte) (delayed.isOmitted() ? 1 : 0));
            put(record.key(), out);
            put(record.value(), out);
            out.putInt(record.headers().size());
            for (var header : record.headers()) {
                put(UTF_8.encode(header.key()), out);
                put(header.value(), out);
            }
        }
        return out;
    }

    /// The answer in a response; a failure if the client lacks the right, or the node does not know the field.
    public static DelayedAnswer answer(ApiMessage response) {
        var field = PrivateTag.DELAYED_RECORDS.find(response);
        if (field.isEmpty()) {
            var refusal = Errors.TOPIC_AUTHORIZATION_FAILED;
            return errorCodes(response).anyMatch(code -> code == refusal.code())
                    ? new DelayedAnswer.Failed(refusal, refusal.message())
                    : new DelayedAnswer.Failed(
                            Errors.UNSUPPORTED_VERSION,
                            "a node runs an older release; when all run the new release: millrace cluster upgrade");
        }
        var in = field.get();
        return switch (in.get()) {
            case COUNTED -> new DelayedAnswer.Counted(in.getLong(), in.getLong());
            case LISTED -> listed(in);
            default ->
                new DelayedAnswer.Failed(
                        Errors.forCode(in.getShort()), UTF_8.decode(in).toString());
        };
    }

    private static Stream<Short> errorCodes(ApiMessage response) {
        return switch (response) {
            case ListOffsetsResponseData list ->
                list.topics().stream()
                        .flatMap(topic -> topic.partitions().stream())
                        .map(partition -> partition.errorCode());
            case DeleteRecordsResponseData delete ->
                delete.topics().stream()
                        .flatMap(topic -> topic.partitions().stream())
                        .map(partition -> partition.errorCode());
            default -> Stream.empty();
        };
    }

    private static DelayedAnswer listed(ByteBuffer in) {
        boolean hasMore = in.get() == 1;
        var records = new ArrayList<DelayedRecord>();
        while (in.hasRemaining()) {
            var position = position(in);
            boolean isOmitted = in.get() == 1;
            var key = bytes(in);
            var value = bytes(in);
            var headers = new ArrayList<LogRecord.Header>();
            for (int remaining = in.getInt(); remaining > 0; remaining--)
                headers.add(
                        new LogRecord.Header(UTF_8.decode(take(in.getInt(), in)).toString(), bytes(in)));
            records.add(new DelayedRecord(
                    position, new LogRecord(-1, position.dueMs(), key, value, List.copyOf(headers)), isOmitted));
        }
        return new DelayedAnswer.Listed(records, hasMore);
    }

    private static void put(DelayedPosition position, ByteBuffer out) {
        out.putLong(position.dueMs()).putInt(position.partition()).putLong(position.arrival());
    }

    private static DelayedPosition position(ByteBuffer in) {
        return new DelayedPosition(in.getLong(), in.getInt(), in.getLong());
    }

    private static void put(@Nullable ByteBuffer bytes, ByteBuffer out) {
        if (bytes == null) out.putInt(NULL_LENGTH);
        else out.putInt(bytes.remaining()).put(bytes.duplicate());
    }

    private static @Nullable ByteBuffer bytes(ByteBuffer in) {
        int length = in.getInt();
        return length == NULL_LENGTH ? null : take(length, in);
    }

    private static ByteBuffer take(int length, ByteBuffer in) {
        var bytes = new byte[length];
        in.get(bytes);
        return ByteBuffer.wrap(bytes);
    }

    private static void add(ByteBuffer written, ApiMessage message) {
        PrivateTag.DELAYED_RECORDS.add(Utils.toArray(written.flip()), message);
    }
}
