package io.millrace.metadata.image;

import io.millrace.metadata.layout.FieldReader;
import io.millrace.metadata.layout.FieldWriter;
import io.millrace.model.link.CutTransaction;
import io.millrace.model.link.Lag;
import io.millrace.model.link.LinkSpec;
import io.millrace.model.link.NamePatterns;
import io.millrace.model.link.SourceConfig;
import io.millrace.model.link.Trouble;
import java.util.SortedMap;

/// Encodes the values of links that both the metadata log and the requests of operators contain. These layouts
/// never change.
public final class LinkValueCodecs {
    private LinkValueCodecs() {}

    public static void writeSpec(FieldWriter out, LinkSpec spec) {
        out.text(spec.from());
        writePatterns(out, spec.topics());
        out.text(spec.prefix());
        writePatterns(out, spec.groups());
        out.flag(spec.copiesSchemas());
        out.flag(spec.copiesAcls());
        out.number(spec.startMs());
        out.number(spec.bytesPerSecond());
        writeSettings(out, spec.bridge());
    }

    public static LinkSpec readSpec(FieldReader in) {
        return new LinkSpec(
                in.text(),
                readPatterns(in),
                in.text(),
                readPatterns(in),
                in.flag(),
                in.flag(),
                in.longNumber(),
                in.longNumber(),
                in.map(in::text, in::text));
    }

    public static void writePatterns(FieldWriter out, NamePatterns patterns) {
        out.list(patterns.included(), out::text);
        out.list(patterns.excluded(), out::text);
    }

    public static NamePatterns readPatterns(FieldReader in) {
        return new NamePatterns(in.list(in::text), in.list(in::text));
    }

    /// Does not encrypt the credentials.
    public static void writeConfig(FieldWriter out, SourceConfig config) {
        writeSettings(out, config.values());
    }

    public static SourceConfig readConfig(FieldReader in) {
        return new SourceConfig(in.map(in::text, in::text));
    }

    public static void writeLag(FieldWriter out, Lag lag) {
        out.number(lag.records());
        out.number(lag.ms());
    }

    public static Lag readLag(FieldReader in) {
        return new Lag(in.longNumber(), in.longNumber());
    }

    public static void writeTrouble(FieldWriter out, Trouble trouble) {
        out.text(trouble.reason());
        out.text(trouble.remedy());
    }

    public static Trouble readTrouble(FieldReader in) {
        return new Trouble(in.text(), in.text());
    }

    public static void writeTransaction(FieldWriter out, CutTransaction transaction) {
        out.number(transaction.producerId());
        out.number(transaction.firstOffset());
    }

    public static CutTransaction readTransaction(FieldReader in) {
        return new CutTransaction(in.longNumber(), in.longNumber());
    }

    private static void writeSettings(FieldWriter out, SortedMap<String, String> settings) {
        out.list(settings.entrySet(), setting -> {
            out.text(setting.getKey());
            out.text(setting.getValue());
        });
    }
}
