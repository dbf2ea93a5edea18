package io.millrace.metadata.image;

import io.millrace.metadata.layout.FieldReader;
import io.millrace.metadata.layout.FieldWriter;
import org.apache.kafka.common.Uuid;

/// While a node saves a topic in the object store, the topic takes no records and its queues hand out no jobs. A
/// lock on a topic that does not exist yet stops all deletion in the store, since a restore is copying objects for
/// it.
///
/// A lock ends when its node releases it, is fenced or restarts, and when its topic is created or deleted.
///
/// @param incarnation of the node
/// @param token       tells the locks of one node apart
/// @param isFinal     if not, transactions that include the topic may still write to all its partitions, and
///                    transactions may commit offsets in it
public record TopicLock(Uuid topic, int node, Uuid incarnation, long token, boolean isFinal) {

    /// Whether the lock can last while its node has this registration.
    public boolean isValidFor(Node holder) {
        return holder.incarnation().equals(incarnation) && !holder.isFenced();
    }

    public void write(FieldWriter out) {
        out.uuid(topic);
        out.number(node);
        out.uuid(incarnation);
        out.number(token);
        out.flag(isFinal);
    }

    public static TopicLock read(FieldReader in) {
        return new TopicLock(in.uuid(), in.number(), in.uuid(), in.longNumber(), in.flag());
    }
}
