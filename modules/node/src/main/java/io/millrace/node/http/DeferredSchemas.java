package io.millrace.node.http;

import io.millrace.model.record.LogRecord;
import io.millrace.model.record.RecordSchemas;

/// The schemas of this node. Partitions are created before what reads the schemas.
public final class DeferredSchemas implements RecordSchemas {

    /// Set once, at the start; read by the threads that validate records.
    private volatile RecordSchemas delegate = RecordSchemas.NONE;

    public void setDelegate(RecordSchemas schemas) {
        delegate = schemas;
    }

    @Override
    public Finding check(String topic, LogRecord record, boolean decodes) {
        return delegate.check(topic, record, decodes);
    }

    @Override
    public void execute(Runnable work) {
        delegate.execute(work);
    }
}
