package io.millrace.broker.produce;

import jdk.jfr.Category;
import jdk.jfr.Description;
import jdk.jfr.Event;
import jdk.jfr.Label;
import jdk.jfr.Name;
import jdk.jfr.StackTrace;
import jdk.jfr.Threshold;

/// For the flight recorder (docs/operate/latency.md). Create it only once the recorder is initialized: loading an
/// event class starts the recorder's machinery.
@Name("millrace.Produce")
@Label("Produce Request")
@Description("From reading a request until its response is ready")
@Category("Millrace")
@StackTrace(false)
@Threshold("1 ms")
final class ProduceEvent extends Event {
    @Label("Client Id")
    String clientId;

    @Label("Partitions")
    int partitions;

    ProduceEvent(String clientId, int partitions) {
        this.clientId = clientId;
        this.partitions = partitions;
        begin();
    }
}
