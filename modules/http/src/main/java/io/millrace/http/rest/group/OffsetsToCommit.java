package io.millrace.http.rest.group;

import io.millrace.http.rest.route.Problem;
import io.millrace.http.rest.route.RequestJson;
import io.millrace.json.JsonFields;
import java.util.ArrayList;
import java.util.List;

/// The offsets that a client wants to commit for a group.
///
/// @param topic that all partitions belong to
record OffsetsToCommit(String topic, List<Partition> partitions) {

    private static final String EXAMPLE =
            "for example {\"topic\": \"orders\", \"partitions\": [{\"partition\": 0, \"offset\": 1234}]}";

    /// @param offset   of the next message to read
    /// @param metadata any text
    record Partition(int partition, long offset, String metadata) {}

    static OffsetsToCommit parse(byte[] body) throws Problem {
        return RequestJson.parse(body, EXAMPLE, OffsetsToCommit::read);
    }

    private static OffsetsToCommit read(JsonFields<Problem> json) throws Problem {
        var topic = "";
        var partitions = new ArrayList<Partition>();
        for (var name = json.nextField(); name != null; name = json.nextField()) {
            switch (name) {
                case "topic" -> topic = json.text();
                case "partitions" -> {
                    json.startArray();
                    while (json.nextObject()) partitions.add(readPartition(json));
                }
                default -> throw json.unknownField();
            }
        }
        if (topic.isEmpty() || partitions.isEmpty()) throw json.invalid("the topic or its partitions are missing");
        return new OffsetsToCommit(topic, partitions);
    }

    private static Partition readPartition(JsonFields<Problem> json) throws Problem {
        long partition = -1;
        long offset = -1;
        var metadata = "";
        for (var name = json.nextField(); name != null; name = json.nextField()) {
            switch (name) {
                case "partition" -> partition = json.number(Integer.MAX_VALUE);
                case "offset" -> offset = json.number(Long.MAX_VALUE);
                case "metadata" -> metadata = json.isNull() ? "" : json.text();
                default -> throw json.unknownField();
            }
        }
        if (partition < 0 || offset < 0) throw json.invalid("an entry of partitions has no partition or no offset");
        return new Partition((int) partition, offset, metadata);
    }
}
