package io.millrace.wire.operation;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.model.delay.DelayedAnswer;
import io.millrace.model.delay.DelayedPosition;
import io.millrace.model.delay.DelayedQuery;
import io.millrace.model.delay.DelayedRecord;
import io.millrace.model.metrics.DecodedSize;
import io.millrace.model.record.LogRecord;
import io.millrace.wire.PrivateTag;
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

/// Counts, lists or purges the delayed records of a topic. A purge travels in DeleteRecords, and the other queries
/// in ListOffsets, so that the carrier's check demands the matching permission on the topic. A request names one
/// topic and the partition -1, which older nodes refuse.
public final class DelayedRecordsOperation
        extends PrivateOperation<DelayedRecordsOperation.Question, DelayedAnswer, ApiMessage, ApiMessage> {

    public static final DelayedRecordsOperation DELAYED_QUERY = new DelayedRecordsOperation(ApiKeys.LIST_OFFSETS);
    public static final DelayedRecordsOperation DELAYED_PURGE = new DelayedRecordsOperation(ApiKeys.DELETE_RECORDS);
    /// Stands for all partitions of `__delayed_records`, wherever their leaders are.
    public static final int ALL_LOGS = -1;

    private static final short LIST_OFFSETS_VERSION = 7;
    private static final short DELETE_RECORDS_VERSION = 2;
    private static final int NO_PARTITION = -1;
    private static final int NULL_LENGTH = -1;
    /// The numbers of a query, of an answer, or of one of its records take less than this.
    private static final int NUMBERS_BYTES = 64;

    private static final String OLDER_RELEASE =
            "a node runs an older release; when all run the new release: millrace cluster upgrade";

    private static final byte COUNTED = 0;
    private static final byte LISTED = 1;
    private static final byte FAILED = 2;
    private static final byte MATCHED = 3;

    /// A query, and what it is about.
    ///
    /// @param topicId the query fails if the topic has another id; the zero id for any
    /// @param log     a partition of `__delayed_records` that the node leads, or [#ALL_LOGS]
    public record Question(String topic, Uuid topicId, int log, DelayedQuery query) {
        public DelayedRecordsOperation operation() {
            return query instanceof DelayedQuery.Purge ? DELAYED_PURGE : DELAYED_QUERY;
        }

        public short version() {
            return query instanceof DelayedQuery.Purge ? DELETE_RECORDS_VERSION : LIST_OFFSETS_VERSION;
        }
    }

    private DelayedRecordsOperation(ApiKeys carrier) {
        super(carrier, PrivateTag.DELAYED_RECORDS);
    }

    @Override
    public ApiMessage request(Question question) {
        int keyBytes = question.query() instanceof DelayedQuery.Match match
                ? match.key().remaining()
                : 0;
        var out = ByteBuffer.allocate(NUMBERS_BYTES + keyBytes)
                .putLong(question.topicId().getMostSignificantBits())
                .putLong(question.topicId().getLeastSignificantBits())
                .putInt(question.log());
        if (question.query() instanceof DelayedQuery.Page(var after, int max)) put(after, out.putInt(max));
        else out.putInt(0);
        // older nodes take a match for a count, which their answer shows
        if (question.query() instanceof DelayedQuery.Match(var key, int partition))
            out.putInt(partition).put(key.duplicate());
        var request = question.query() instanceof DelayedQuery.Purge
                ? deleteRecords(question.topic())
                : listOffsets(question.topic());
        if (question.query() instanceof DelayedQuery.Purge(boolean needsBackup) && needsBackup)
            PrivateTag.IF_UNDOABLE.add(request);
        return add(out, request);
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

    @Override
    public Question readRequest(ApiMessage request, DecodedSize size) {
        var in = contents(request);
        var topicId = new Uuid(in.getLong(), in.getLong());
        int log = in.getInt();
        return request instanceof DeleteRecordsRequestData delete
                ? new Question(
                        only(delete.topics(), "topic").name(),
                        topicId,
                        log,
                        new DelayedQuery.Purge(PrivateTag.IF_UNDOABLE.isIn(delete)))
                : new Question(
                        only(((ListOffsetsRequestData) request).topics(), "topic")
                                .name(),
                        topicId,
                        log,
                        query(in));
    }

    private static DelayedQuery query(ByteBuffer in) {
        int max = in.getInt();
        if (max != 0) return new DelayedQuery.Page(position(in), max);
        if (!in.hasRemaining()) return new DelayedQuery.Count();
        int partition = in.getInt();
        return new DelayedQuery.Match(take(in.remaining(), in), partition);
    }

    @Override
    public ApiMessage response(ApiMessage request, DelayedAnswer answer) {
        var content = switch (answer) {
            case DelayedAnswer.Counted(long records, long nextDueMs) ->
                ByteBuffer.allocate(NUMBERS_BYTES).put(COUNTED).putLong(records).putLong(nextDueMs);
            case DelayedAnswer.Matched(long records) ->
                ByteBuffer.allocate(NUMBERS_BYTES).put(MATCHED).putLong(records);
            case DelayedAnswer.Listed listed -> encode(listed);
            case DelayedAnswer.Failed(var code, var reason) -> {
                var text = UTF_8.encode(reason);
                yield ByteBuffer.allocate(NUMBERS_BYTES + text.remaining())
                        .put(FAILED)
                        .putShort(code.code())
                        .put(text);
            }
        };
        return add(content, carrier().messageType.newResponse());
    }

    @Override
    public ApiMessage refusal(ApiMessage request, Errors code, String reason) {
        return response(request, new DelayedAnswer.Failed(code, reason));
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

    @Override
    public Optional<DelayedAnswer> readResponse(ApiMessage response) {
        return tag().find(response).map(in -> switch (in.get()) {
            case COUNTED -> new DelayedAnswer.Counted(in.getLong(), in.getLong());
            case MATCHED -> new DelayedAnswer.Matched(in.getLong());
            case LISTED -> listed(in);
            default ->
                new DelayedAnswer.Failed(
                        Errors.forCode(in.getShort()), UTF_8.decode(in).toString());
        });
    }

    /// The answer in a response; a failure if the client lacks the permission, or the node does not know the
    /// operation.
    public DelayedAnswer answerOrFailure(ApiMessage response) {
        var refusal = Errors.TOPIC_AUTHORIZATION_FAILED;
        return readResponse(response)
                .orElseGet(() -> errorCodes(response).anyMatch(code -> code == refusal.code())
                        ? new DelayedAnswer.Failed(refusal, refusal.message())
                        : new DelayedAnswer.Failed(Errors.UNSUPPORTED_VERSION, OLDER_RELEASE));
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

    private ApiMessage add(ByteBuffer written, ApiMessage message) {
        return tag().add(Utils.toArray(written.flip()), message);
    }
}
