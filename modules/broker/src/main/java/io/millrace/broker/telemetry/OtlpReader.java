package io.millrace.broker.telemetry;

import io.millrace.model.NameText;
import io.millrace.model.metrics.ClientSample;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.apache.kafka.shaded.com.google.protobuf.CodedInputStream;
import org.apache.kafka.shaded.com.google.protobuf.WireFormat;

/// Reads the gauges and sums in one `MetricsData` message of OpenTelemetry.
///
/// The generated classes would build an object for every two bytes of a hostile message. This reader keeps only
/// what is within its limits, and drops the other points.
final class OtlpReader {

    static final int MAX_SAMPLES = 1_000;
    static final int MAX_LABELS = 6;

    /// Of the names and values of one point together, in UTF-8. The longest name of a topic fits.
    private static final int MAX_LABEL_BYTES = 400;

    private static final int MAX_VALUE_CHARS = 249;
    private static final Pattern METRIC_NAME = Pattern.compile("[A-Za-z][\\w.-]{0,159}");
    private static final Pattern LABEL_NAME = Pattern.compile("[A-Za-z][\\w.-]{0,39}");

    // Tags: the number of a field, and its wire type in the lowest three bits.
    private static final int RESOURCE_METRICS = (1 << 3) | 2;
    private static final int SCOPE_METRICS = (2 << 3) | 2;
    private static final int METRIC = (2 << 3) | 2;
    private static final int NAME = (1 << 3) | 2;
    private static final int GAUGE = (5 << 3) | 2;
    private static final int SUM = (7 << 3) | 2;
    private static final int POINT = (1 << 3) | 2;
    private static final int TEMPORALITY = 2 << 3;
    private static final int IS_MONOTONIC = 3 << 3;
    private static final int AS_DOUBLE = (4 << 3) | 1;
    private static final int AS_INT = (6 << 3) | 1;
    private static final int ATTRIBUTE = (7 << 3) | 2;
    private static final int ATTRIBUTE_VALUE = (2 << 3) | 2;
    private static final int STRING_VALUE = (1 << 3) | 2;
    private static final int INT_VALUE = 3 << 3;
    private static final int DELTA = 1;

    /// @param isComplete false if requested points were dropped
    record Result(List<ClientSample> samples, boolean isComplete) {}

    private record Point(Map<String, String> labels, double value) {}

    private interface Body {
        void read() throws IOException;
    }

    private final CodedInputStream in;
    private final RequestedMetrics requested;
    private final List<ClientSample> samples = new ArrayList<>();
    private boolean isComplete = true;

    private OtlpReader(byte[] message, RequestedMetrics requested) {
        this.in = CodedInputStream.newInstance(message);
        this.requested = requested;
    }

    /// @throws IOException if the message is malformed
    static Result read(byte[] message, RequestedMetrics requested) throws IOException {
        var reader = new OtlpReader(message, requested);
        reader.forEach(
                RESOURCE_METRICS,
                () -> reader.forEach(SCOPE_METRICS, () -> reader.forEach(METRIC, reader::readMetric)));
        return new Result(reader.samples, reader.isComplete);
    }

    private void forEach(int wanted, Body body) throws IOException {
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            if (tag == wanted) nested(body);
            else skip(tag);
        }
    }

    private void nested(Body body) throws IOException {
        int outer = in.pushLimit(in.readRawVarint32());
        body.read();
        in.popLimit(outer);
    }

    /// OTLP has no groups, and skipping them would be recursive.
    private void skip(int tag) throws IOException {
        if (WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_START_GROUP || !in.skipField(tag))
            throw new IOException("the message has a group");
    }

    private void readMetric() throws IOException {
        var name = "";
        var points = new ArrayList<Point>();
        boolean isCounter = false;
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            switch (tag) {
                case NAME -> name = in.readString();
                case GAUGE, SUM -> isCounter = readPoints(points);
                default -> skip(tag);
            }
        }
        if (!requested.includes(name)) return;
        if (points.isEmpty() || !METRIC_NAME.matcher(name).matches()) isComplete = false;
        else for (var point : points) samples.add(new ClientSample(name, isCounter, point.labels, point.value));
    }

    /// Returns whether they are the points of a counter.
    private boolean readPoints(List<Point> points) throws IOException {
        int outer = in.pushLimit(in.readRawVarint32());
        boolean isMonotonic = false;
        boolean isDelta = false;
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            switch (tag) {
                case POINT -> nested(() -> readPoint(points));
                case TEMPORALITY -> isDelta = in.readEnum() == DELTA;
                case IS_MONOTONIC -> isMonotonic = in.readBool();
                default -> skip(tag);
            }
        }
        in.popLimit(outer);
        return isMonotonic && !isDelta;
    }

    private void readPoint(List<Point> points) throws IOException {
        var labels = new TreeMap<String, String>();
        double value = 0;
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            if (tag == AS_DOUBLE) value = in.readDouble();
            else if (tag == AS_INT) value = (double) in.readSFixed64();
            else if (tag == ATTRIBUTE && labels.size() <= MAX_LABELS) nested(() -> readAttribute(labels));
            else skip(tag);
        }
        if (!isWithinLimits(labels) || samples.size() + points.size() >= MAX_SAMPLES) isComplete = false;
        else points.add(new Point(labels, value));
    }

    private static boolean isWithinLimits(Map<String, String> labels) {
        int bytes = 0;
        for (var label : labels.entrySet())
            bytes += label.getKey().length() + label.getValue().getBytes(StandardCharsets.UTF_8).length;
        return labels.size() <= MAX_LABELS && bytes <= MAX_LABEL_BYTES;
    }

    private void readAttribute(Map<String, String> labels) throws IOException {
        var name = "";
        var value = "";
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            switch (tag) {
                case NAME -> name = in.readString();
                case ATTRIBUTE_VALUE -> value = readValue();
                default -> skip(tag);
            }
        }
        if (!value.isEmpty() && LABEL_NAME.matcher(name).matches())
            labels.put(name.replace('.', '_').replace('-', '_'), NameText.printable(value, MAX_VALUE_CHARS));
    }

    private String readValue() throws IOException {
        int outer = in.pushLimit(in.readRawVarint32());
        var value = "";
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            switch (tag) {
                case STRING_VALUE -> value = in.readString();
                case INT_VALUE -> value = Long.toString(in.readInt64());
                default -> skip(tag);
            }
        }
        in.popLimit(outer);
        return value;
    }
}
