package io.millrace.wire;

import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.record.internal.RecordsSend;

/// Records in a response that are a reference, usually to a range of a file, and not bytes. [ResponseWriter] does
/// not copy them.
///
/// @param sizeInBytes the size of the records
/// @param source      the reference; the sender of the response must support its type
public record ZeroCopyRecords(int sizeInBytes, Object source) implements BaseRecords {

    @Override
    public RecordsSend<? extends BaseRecords> toSend() {
        throw new IllegalStateException("zero-copy records are sent by the connection, through ResponseWriter");
    }
}
