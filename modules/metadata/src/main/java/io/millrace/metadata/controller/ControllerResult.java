package io.millrace.metadata.controller;

import io.millrace.metadata.image.MetadataRecord;
import java.util.List;

/// The controller's decision: records for the metadata log, and the response to send once they are committed.
public record ControllerResult(List<MetadataRecord> records, ControllerResponse response) {

    public ControllerResult {
        records = List.copyOf(records);
    }

    static ControllerResult responseOnly(ControllerResponse response) {
        return new ControllerResult(List.of(), response);
    }
}
