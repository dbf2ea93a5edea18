package io.millrace.http.rest.metrics;

import io.millrace.http.flow.FlowHistory;
import io.millrace.http.flow.FlowKey;
import io.millrace.http.flow.FlowReport;
import org.apache.kafka.common.Uuid;

/// Which part of its [FlowHistory] a node is asked for. Between nodes it is a letter, and then a name or an id.
record FlowQuery(String text) {

    private static final String RECENT = "R";
    private static final String TOPIC = "T";
    private static final String GROUP = "G";

    /// The recent samples of all topics and groups.
    static FlowQuery recent() {
        return new FlowQuery(RECENT);
    }

    /// The last hour of a topic and its groups.
    static FlowQuery ofTopic(Uuid topic) {
        return new FlowQuery(TOPIC + topic);
    }

    /// The last hour of a group.
    static FlowQuery ofGroup(String group) {
        return new FlowQuery(GROUP + group);
    }

    /// Whether a request of another node is such a query.
    static boolean isQuery(String request) {
        return request.equals(RECENT) || request.startsWith(TOPIC) || request.startsWith(GROUP);
    }

    FlowReport answer(FlowHistory history) {
        if (text.equals(RECENT)) return history.report(_ -> true, FlowHistory.RECENT_SAMPLES);
        var name = text.substring(1);
        if (text.startsWith(GROUP)) return history.report(key -> name.equals(key.group()), FlowHistory.SAMPLES);
        var topic = Uuid.fromString(name);
        return history.report(
                key -> key.topic().equals(topic) || key.topic().equals(FlowKey.OTHER_TOPICS), FlowHistory.SAMPLES);
    }
}
