package io.millrace.metadata.layout;

import io.millrace.metadata.activity.ClientCodec;
import io.millrace.metadata.activity.ConditionsCodec;
import io.millrace.metadata.command.ControllerCommand;
import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.command.codec.ControllerCommandCodec;
import io.millrace.metadata.command.codec.ControllerResponseCodec;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.MetadataRecordCodec;
import io.millrace.metadata.image.OwnerCodec;
import io.millrace.metadata.image.RecordLevels;
import io.millrace.metadata.link.LinkCodec;
import io.millrace.metadata.storage.StorageCodec;
import io.millrace.metadata.tolerance.ToleranceCodec;
import io.millrace.model.activity.ClientQuery;
import io.millrace.model.activity.Conditions;
import io.millrace.model.activity.KeyReport;
import io.millrace.model.activity.ReaderReport;
import io.millrace.model.link.LinkAnswer;
import io.millrace.model.link.LinkRequest;
import io.millrace.model.owner.OwnedObject;
import io.millrace.model.owner.OwnerChange;
import io.millrace.model.owner.Ownership;
import io.millrace.model.storage.StorageAnswer;
import io.millrace.model.storage.StorageQuery;
import io.millrace.model.tolerance.ToleranceReport;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;

/// A codec whose bytes are recorded. A codec of lists is given lists of one item.
///
/// @param name           of its file in `src/test/resources/layouts`
/// @param envelopeOffset where the type, the version and the length of the body are, or [#NO_ENVELOPE]
/// @param level          the name of the feature level that a value needs, or `-` if the codec has no levels
record Format<T>(
        String name,
        Class<T> type,
        int envelopeOffset,
        Function<T, byte[]> encoder,
        Function<ByteBuffer, T> decoder,
        Function<T, String> level) {

    static final int NO_ENVELOPE = -1;

    /// An entry of the map of owners.
    public record Owned(OwnedObject object, Ownership ownership) {}

    static final List<Format<?>> ALL = List.of(
            new Format<>(
                    "metadata-records",
                    MetadataRecord.class,
                    1,
                    record -> MetadataRecordCodec.encode(List.of(record)),
                    bytes -> MetadataRecordCodec.decode(bytes).getFirst(),
                    record -> RecordLevels.of(record).name()),
            new Format<>(
                    "controller-commands",
                    ControllerCommand.class,
                    0,
                    ControllerCommandCodec::encode,
                    ControllerCommandCodec::decode,
                    command -> ControllerCommandCodec.requiredLevel(command).name()),
            message(
                    "controller-responses",
                    ControllerResponse.class,
                    ControllerResponseCodec::encode,
                    ControllerResponseCodec::decode),
            message("link-requests", LinkRequest.class, LinkCodec::encode, LinkCodec::decodeRequest),
            message("link-answers", LinkAnswer.class, LinkCodec::encode, LinkCodec::decodeAnswer),
            message("storage-queries", StorageQuery.class, StorageCodec::encode, StorageCodec::decodeQuery),
            message("storage-answers", StorageAnswer.class, StorageCodec::encode, StorageCodec::decodeAnswer),
            message("client-queries", ClientQuery.class, ClientCodec::encode, ClientCodec::decodeQuery),
            message("client-answers", ClientQuery.Answer.class, ClientCodec::encode, ClientCodec::decodeAnswer),
            message(
                    "readers",
                    ReaderReport.class,
                    reader -> ClientCodec.encodeReaders(List.of(reader)),
                    bytes -> ClientCodec.decodeReaders(bytes).getFirst()),
            message(
                    "keys",
                    KeyReport.class,
                    report -> ClientCodec.encodeKeys(List.of(report)),
                    bytes -> ClientCodec.decodeKeys(bytes).getFirst()),
            message("conditions", Conditions.class, ConditionsCodec::encode, ConditionsCodec::decode),
            message("tolerance", ToleranceReport.class, ToleranceCodec::encode, ToleranceCodec::decode),
            bare(
                    "owner-queries",
                    OwnedObject.class,
                    OwnerCodec::encodeQuery,
                    bytes -> Objects.requireNonNull(OwnerCodec.decodeQuery(bytes))),
            bare(
                    "owner-changes",
                    OwnerChange.class,
                    change -> OwnerCodec.encodeChanges(List.of(change)),
                    bytes -> OwnerCodec.decodeChanges(bytes).getFirst()),
            bare(
                    "owners",
                    Owned.class,
                    owned -> OwnerCodec.encodeOwners(new TreeMap<>(Map.of(owned.object(), owned.ownership()))),
                    bytes -> {
                        var entry = OwnerCodec.decodeOwners(bytes).firstEntry();
                        return new Owned(entry.getKey(), entry.getValue());
                    }));

    private static <T> Format<T> message(
            String name, Class<T> type, Function<T, byte[]> encoder, Function<ByteBuffer, T> decoder) {
        return new Format<>(name, type, 0, encoder, decoder, _ -> "-");
    }

    private static <T> Format<T> bare(
            String name, Class<T> type, Function<T, byte[]> encoder, Function<ByteBuffer, T> decoder) {
        return new Format<>(name, type, NO_ENVELOPE, encoder, decoder, _ -> "-");
    }

    byte[] encode(T value) {
        return encoder.apply(value);
    }

    T decode(byte[] bytes) {
        return decoder.apply(ByteBuffer.wrap(bytes));
    }

    boolean hasEnvelope() {
        return envelopeOffset != NO_ENVELOPE;
    }
}
