package io.millrace.client.why;

import static io.millrace.model.NameText.shellWord;

import io.millrace.client.RequestSender;
import io.millrace.client.group.GroupDescription;
import io.millrace.client.group.SplitWaits;
import io.millrace.client.group.WithheldPartitions;
import io.millrace.model.Split;
import io.millrace.model.activity.SplitWaitReport;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Explains the waits of a consumer group at splits, and the recent waits that have ended without a commit.
final class SplitWaitCauses {

    private SplitWaitCauses() {}

    static List<Cause> current(RequestSender kafka, String group, GroupDescription description)
            throws IOException, InterruptedException {
        return WithheldPartitions.find(kafka, group, description).stream()
                .map(withheld -> waiting(group, withheld))
                .toList();
    }

    static List<Cause> recent(RequestSender kafka, String group, GroupDescription description, boolean hasLag)
            throws IOException, InterruptedException {
        var causes = new ArrayList<Cause>();
        if (description.isShared()) return causes;
        for (var wait : SplitWaits.of(kafka, group)) {
            var partitions = Phrases.numbered("partition", wait.partitions().stream()) + " of " + wait.topic();
            if (wait.state() == SplitWaitReport.State.SHARED_CLIENT_ID && hasLag)
                causes.add(sharedId(group, wait.topic()));
            if (wait.state() == SplitWaitReport.State.TIMED_OUT)
                causes.add(endedWithoutCommit(
                        group,
                        "The group got %s after a timeout, because it did not commit the records from before the topic grew. If it had not processed them yet, keys were out of order."
                                .formatted(partitions)));
            if (wait.state() == SplitWaitReport.State.ABANDONED
                    && description.members().isEmpty())
                causes.add(endedWithoutCommit(
                        group,
                        "The group stopped without the records of %s, which wait until it has committed the records from before the topic grew."
                                .formatted(partitions)));
        }
        return causes;
    }

    private static Cause sharedId(String group, String topic) {
        return new Cause(
                Cause.Kind.SHARED_CLIENT_ID,
                "In the last hour, another group with the same client.id has waited for new partitions of %s. Their fetches look alike, so this group may have to wait too."
                        .formatted(topic),
                "Start the application again with a client.id of its own. This shows its members:",
                "millrace group describe " + shellWord(group));
    }

    private static Cause endedWithoutCommit(String group, String summary) {
        return new Cause(
                Cause.Kind.SPLIT_WAIT_ENDED,
                summary,
                "A group that commits the offset after each record, or has a single member, gets the new partitions at the latest in its next run. If it needs no order, set split.wait.groups=existing on the topic for all new groups, or for this group:",
                giveUpOrder(group));
    }

    /// Names one of the splits: an open split if there is any, since the group can do nothing about it.
    private static Cause waiting(String group, WithheldPartitions withheld) {
        var topic = withheld.topic();
        var split = withheld.splits().stream()
                .filter(Split::isOpen)
                .findFirst()
                .orElse(withheld.splits().iterator().next());
        var summary = "The group does not get %s of %s yet, so that keys stay in order: "
                .formatted(Phrases.numbered("partition", withheld.partitions().stream()), topic);
        var reason = split.isOpen()
                ? "producers may still send moved keys to partition %d.".formatted(split.parent())
                : "it has not committed partition %d up to offset %d, where the topic grew."
                        .formatted(split.parent(), split.offset());
        var advice = split.isOpen()
                ? "That usually takes seconds; `millrace why %s` names the producers.".formatted(shellWord(topic))
                : "Let it catch up and commit. If it reads on without committing, the wait ends by itself.";
        return new Cause(
                Cause.Kind.SPLIT_WAIT,
                summary + reason,
                advice + " This ends the wait, and gives up the order:",
                giveUpOrder(group));
    }

    private static String giveUpOrder(String group) {
        return "millrace config set split.wait=false --group " + shellWord(group);
    }
}
