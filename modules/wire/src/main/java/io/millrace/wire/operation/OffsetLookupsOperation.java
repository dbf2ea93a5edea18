package io.millrace.wire.operation;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.model.PartitionId;
import io.millrace.model.activity.ClientReport;
import io.millrace.model.activity.OffsetLookups;
import io.millrace.model.activity.ParentReading;
import io.millrace.model.metrics.DecodedSize;
import io.millrace.wire.PrivateTag;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/// A group coordinator's question to a replica about the [ParentReading] of a client. The carrier has no topics,
/// and so no place for an error code.
public final class OffsetLookupsOperation
        extends PrivateOperation<
                OffsetLookupsOperation.Question, ParentReading, ListOffsetsRequestData, ListOffsetsResponseData> {

    public static final OffsetLookupsOperation OFFSET_LOOKUPS = new OffsetLookupsOperation();

    private static final int PARTITION_BYTES = 2 * Long.BYTES + Integer.BYTES;
    private static final int LOOKUPS_BYTES = 3 * Long.BYTES;

    /// @param address the client's IP address
    public record Question(PartitionId partition, String address, String clientId) {}

    private OffsetLookupsOperation() {
        super(ApiKeys.LIST_OFFSETS, PrivateTag.OFFSET_LOOKUPS);
    }

    @Override
    public ListOffsetsRequestData request(Question question) {
        byte[] client = (question.address() + ' ' + question.clientId()).getBytes(UTF_8);
        var partition = question.partition();
        var contents = ByteBuffer.allocate(PARTITION_BYTES + client.length)
                .putLong(partition.topicId().getMostSignificantBits())
                .putLong(partition.topicId().getLeastSignificantBits())
                .putInt(partition.index())
                .put(client);
        return tag().add(contents.array(), new ListOffsetsRequestData().setReplicaId(-1));
    }

    @Override
    public Question readRequest(ListOffsetsRequestData request, DecodedSize size) {
        var in = contents(request);
        var partition = new PartitionId(new Uuid(in.getLong(), in.getLong()), in.getInt());
        var client = UTF_8.decode(in).toString().split(" ", 2);
        if (client.length != 2) throw new IllegalArgumentException("the question must name an address and a client id");
        return new Question(partition, client[0], client[1]);
    }

    @Override
    public ListOffsetsResponseData response(ListOffsetsRequestData request, ParentReading reading) {
        var contents = ByteBuffer.allocate(LOOKUPS_BYTES + 2 * Long.BYTES)
                .putLong(reading.lookups().end())
                .putLong(reading.lookups().endAgeMs())
                .putLong(reading.lookups().otherAgeMs())
                .putLong(reading.behindAgeMs())
                .putLong(reading.pastAgeMs());
        return tag().add(contents.array(), new ListOffsetsResponseData());
    }

    @Override
    public Optional<ParentReading> readResponse(ListOffsetsResponseData response) {
        // nodes of 0.5 tell only the lookups
        return tag().find(response, LOOKUPS_BYTES)
                .map(in -> new ParentReading(
                        new OffsetLookups(in.getLong(), in.getLong(), in.getLong()),
                        in.hasRemaining() ? in.getLong() : ClientReport.NEVER,
                        in.hasRemaining() ? in.getLong() : ClientReport.NEVER));
    }

    @Override
    public ListOffsetsResponseData refusal(ListOffsetsRequestData request, Errors code, String reason) {
        return new ListOffsetsResponseData();
    }
}
