package io.millrace.metadata.controller;

import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.image.MetadataRecord;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/// The controller's decision: records for the metadata log, and the response to send once they are committed.
public record ControllerResult(List<MetadataRecord> records, ControllerResponse response) {

    public ControllerResult {
        records = List.copyOf(records);
    }

    static ControllerResult responseOnly(ControllerResponse response) {
        return new ControllerResult(List.of(), response);
    }

    public static ControllerResult done(List<MetadataRecord> records) {
        return new ControllerResult(records, new ControllerResponse.Done());
    }

    static ControllerResult refused(Errors code, String message) {
        return responseOnly(new ControllerResponse.Refused(code, message));
    }
}
