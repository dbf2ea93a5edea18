package io.millrace.net;

import jdk.jfr.Category;
import jdk.jfr.Description;
import jdk.jfr.Event;
import jdk.jfr.Label;
import jdk.jfr.Name;
import jdk.jfr.StackTrace;
import jdk.jfr.Threshold;

/// For the flight recorder (docs/operate/latency.md). Create it only once the recorder is initialized: loading an
/// event class starts the recorder's machinery.
@Name("millrace.LoopIteration")
@Label("Loop Iteration")
@Description("Requests of this event loop wait meanwhile")
@Category("Millrace")
@StackTrace(false)
@Threshold("1 ms")
final class IterationEvent extends Event {
    @Label("Longest Activity")
    String activity = "";

    IterationEvent() {
        begin();
    }

    void finish(LongestActivity longest) {
        end();
        if (!shouldCommit()) return;
        activity = longest.name();
        commit();
    }
}
