package io.millrace.client;

import static io.millrace.model.NameText.shellWord;

import io.millrace.model.access.MissingRight;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// What to do about a problem. A front end prints [#text], and switches over the type to offer an action.
public sealed interface Remedy {

    /// The advice for people; empty if there is none.
    String text();

    /// Something that only a person can do.
    record Advice(String text) implements Remedy {}

    /// Add the ACL that a user lacks.
    record Grant(MissingRight permission) implements Remedy {

        @Override
        public String text() {
            return MissingRight.GRANTED_WITH + permission.command();
        }
    }

    /// Let a drained node lead partitions again.
    record UndrainNode(int node) implements Remedy {

        @Override
        public String text() {
            return "after its maintenance: millrace node drain %d --undo".formatted(node);
        }
    }

    /// Raise the feature level to that of this release.
    record FinishUpgrade() implements Remedy {

        @Override
        public String text() {
            return "when all nodes run this release: millrace cluster upgrade";
        }
    }

    /// Give up the records that only stopped nodes have, so that offline partitions get a leader.
    ///
    /// @param alternatives what to try first, because it loses no records
    /// @param partition    the only offline partition; null if there are several
    record GiveUpRecords(
            List<String> alternatives, @Nullable TopicPartition partition) implements Remedy {

        @Override
        public String text() {
            var steps = new ArrayList<>(alternatives);
            steps.add("if the messages are lost permanently: millrace topic recover-partition "
                    + (partition == null ? "--all" : shellWord(partition.topic()) + " " + partition.partition()));
            return String.join("; ", steps);
        }
    }
}
