package io.millrace.disk;

import jdk.jfr.Category;
import jdk.jfr.Description;
import jdk.jfr.Event;
import jdk.jfr.Label;
import jdk.jfr.Name;
import jdk.jfr.StackTrace;
import jdk.jfr.Threshold;

/// For the flight recorder (docs/operate/latency.md). Create it only once the recorder is initialized: loading an
/// event class starts the recorder's machinery.
@Name("millrace.BackgroundWrite")
@Label("Background Write")
@Description("A step of work that shares a disk with commits")
@Category("Millrace")
@StackTrace(false)
@Threshold("1 ms")
final class BackgroundWriteEvent extends Event {
    @Label("Operation")
    String operation;

    BackgroundWriteEvent(String operation) {
        this.operation = operation;
        begin();
    }
}
