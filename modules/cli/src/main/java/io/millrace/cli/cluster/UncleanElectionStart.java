package io.millrace.cli.cluster;

import io.millrace.cli.command.AdminCommand;
import io.millrace.config.TopicSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/// What an upgrade means for topics with `unclean.leader.election.enable=true`, which has had no effect so far.
final class UncleanElectionStart {

    private static final String SETTING = TopicSettings.UNCLEAN_ELECTION.name();

    private UncleanElectionStart() {}

    /// A line for the topics that have the setting, and a line for the topics that cannot be checked, if any.
    static List<String> describe(Admin admin) throws Exception {
        var topics = AdminCommand.await(admin.listTopics(new ListTopicsOptions().listInternal(true))
                        .names())
                .stream()
                .map(name -> new ConfigResource(ConfigResource.Type.TOPIC, name))
                .toList();
        var unclean = new TreeSet<String>();
        var unknown = new TreeSet<String>();
        for (var topic : admin.describeConfigs(topics).values().entrySet()) {
            try {
                var entry = AdminCommand.await(topic.getValue()).get(SETTING);
                if (entry != null && Boolean.parseBoolean(entry.value()))
                    unclean.add(topic.getKey().name());
            } catch (TopicAuthorizationException | UnknownTopicOrPartitionException _) {
                unknown.add(topic.getKey().name());
            }
        }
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
