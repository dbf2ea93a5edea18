package io.millrace.cli.cluster;

import io.millrace.client.RequestSender;
import io.millrace.client.config.Setting;
import io.millrace.client.topic.TopicMetadata;
import io.millrace.config.TopicSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/// What an upgrade means for topics with `unclean.leader.election.enable=true`, which has had no effect so far.
final class UncleanElectionStart {

    private static final String SETTING = TopicSettings.UNCLEAN_ELECTION.name();

    private UncleanElectionStart() {}

    /// A line for the topics that have the setting, and a line for the topics that cannot be checked, if any.
    static List<String> describe(RequestSender kafka) throws Exception {
        var topics = TopicMetadata.overview(kafka).stream()
                .map(topic -> topic.name())
                .toList();
        var unclean = new TreeSet<String>();
        var unknown = new TreeSet<>(topics);
        Setting.ofTopics(kafka, topics, List.of(SETTING)).forEach((topic, settings) -> {
            unknown.remove(topic);
            if (Boolean.parseBoolean(Setting.valueIn(settings, TopicSettings.UNCLEAN_ELECTION))) unclean.add(topic);
        });
        var lines = new ArrayList<String>();
        if (!unclean.isEmpty())
            lines.add("these topics have %s=true, and can lose records in a failover: %s"
                    .formatted(SETTING, String.join(", ", unclean)));
        if (!unknown.isEmpty())
            lines.add("%s is unknown for topics whose settings cannot be read: %s"
                    .formatted(SETTING, String.join(", ", unknown)));
        return lines;
    }
}
