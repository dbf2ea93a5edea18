package io.millrace.acceptance.client;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;

/// Takes records as a member of a share group, and keeps them without an acknowledgement until the program is killed.
/// Needs a client of version 4.1 or later.
///
/// Arguments: `bootstrap`, `topic`, `group`. Prints `record <value>` for each record, then `holds`.
public final class ShareConsumeProgram {

    private ShareConsumeProgram() {}

    public static void main(String[] arguments) throws IOException {
        var args = new Args(arguments);
        var settings = args.clientSettings();
        settings.put("group.id", args.text("group"));
        settings.put("share.acknowledgement.mode", "explicit");
        try (var member = new KafkaShareConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            member.subscribe(List.of(args.text("topic")));
            var records = member.poll(Duration.ofMillis(100));
            while (records.isEmpty()) records = member.poll(Duration.ofMillis(100));
            for (var record : records) System.out.println("record " + record.value());
            System.out.println("holds");
            // the test does not write anything: this ends with the program
            int _ = System.in.read();
        }
    }
}
