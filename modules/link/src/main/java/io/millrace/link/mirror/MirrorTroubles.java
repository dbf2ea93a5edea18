package io.millrace.link.mirror;

import io.millrace.link.cluster.SourceMetadata;
import io.millrace.metadata.image.Mirror;
import io.millrace.metadata.image.MirrorPartition.Stop;
import io.millrace.model.link.Trouble;
import org.apache.kafka.common.protocol.Errors;

/// Words why a partition of a mirror does not copy, and which command mends that.
public final class MirrorTroubles {

    private MirrorTroubles() {}

    public static Trouble of(String link, String topic, Stop stop) {
        var resume = "millrace link resume %s --topics %s".formatted(link, topic);
        return new Trouble(
                stop.reason(),
                switch (stop.kind()) {
                    case GAP ->
                        "`%s --skip-gap` goes on at the log start of the source, and deletes the earlier records here too"
                                .formatted(resume);
                    case PURGED ->
                        "`millrace topic delete %s` copies the topic anew; `%s --skip-gap` goes on, and may keep deleted keys"
                                .formatted(topic, resume);
                    case PURGED_MARKER -> "`millrace topic delete %s` copies the topic anew".formatted(topic);
                    case DIVERGED ->
                        "`%s --truncate` saves the records that differ in another topic, and goes on".formatted(resume);
                    case INVALID -> "repair or delete these records at the source, then type `%s`".formatted(resume);
                });
    }

    /// For a partition that the metadata of the source lacks.
    static Trouble ofMissingSource(String link, String topic, Mirror.Origin origin, SourceMetadata metadata) {
        var found = metadata.topics().get(origin.topic());
        var code = found == null ? Errors.UNKNOWN_TOPIC_OR_PARTITION : found.code();
        var keep = "`millrace link failover %s --topics %s` keeps these records as an ordinary topic; "
                .formatted(link, topic);
        if (found != null && code == Errors.NONE && !origin.mayHaveId(found.id()))
            return new Trouble(
                    origin.topic() + " was deleted and created again at the source",
                    keep + "`millrace topic delete %s` copies the new topic instead".formatted(topic));
        return switch (code) {
            case UNKNOWN_TOPIC_OR_PARTITION ->
                new Trouble(
                        "the source has no topic " + origin.topic() + " any more",
                        keep + "`millrace topic delete %s` deletes them".formatted(topic));
            case TOPIC_AUTHORIZATION_FAILED ->
                Trouble.passing("the link's user needs permission to read " + origin.topic() + " at the source")
                        .asOmissionOf(origin.topic());
            case NONE -> Trouble.passing("the source does not name this partition");
            default -> Trouble.passing("the source answers %s for %s".formatted(code, origin.topic()));
        };
    }
}
