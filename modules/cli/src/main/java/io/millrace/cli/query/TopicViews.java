package io.millrace.cli.query;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.NodeRequest;
import io.millrace.config.ViewSettings;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.requests.DescribeConfigsRequest;
import org.apache.kafka.common.requests.DescribeConfigsResponse;

/// Queries which topics are views.
public final class TopicViews {

    private static final int TIMEOUT_MS = 10_000;

    /// Tens of thousands of topics are smaller.
    private static final int MAX_RESPONSE_BYTES = 64 << 20;

    /// @param source the topic that has the records
    /// @param filter which of them the view shows
    public record Definition(String source, String filter) {}

    private TopicViews() {}

    /// The views among `topics`, by name. Those whose configuration the user may not see are left out.
    public static Map<String, Definition> find(Admin admin, Collection<String> topics) throws Exception {
        if (topics.isEmpty()) return Map.of();
        var request = new DescribeConfigsRequest.Builder(request(topics)).build();
        IOException failure = null;
        for (var node : AdminCommand.await(admin.describeCluster().nodes())) {
            try {
                return views((DescribeConfigsResponse)
                        NodeRequest.send(admin, node, request, TIMEOUT_MS, MAX_RESPONSE_BYTES));
            } catch (IOException e) {
                failure = e;
            }
        }
        throw new CommandException(ExitCode.UNREACHABLE, "no node describes the topics", null, failure);
    }

    /// The error of a command that views refuse, and internal topics too.
    ///
    /// @param next what to do instead, with `%s` for the source of the view
    public static CommandException refusal(Admin admin, String name, String next, InvalidTopicException refused)
            throws Exception {
        var view = find(admin, List.of(name)).get(name);
        return view == null
                ? new CommandException(ExitCode.FAILED, "not possible for internal topic " + name, null, refused)
                : new CommandException(
                        ExitCode.FAILED,
                        name + " is a view: its records are in " + view.source(),
                        next.formatted(view.source()),
                        refused);
    }

    /// Only the settings of views: a topic has dozens of others.
    private static DescribeConfigsRequestData request(Collection<String> topics) {
        var settings = List.of(ViewSettings.SOURCE.name(), ViewSettings.FILTER.name());
        return new DescribeConfigsRequestData()
                .setResources(topics.stream()
                        .map(topic -> new DescribeConfigsResource()
                                .setResourceType(ConfigResource.Type.TOPIC.id())
                                .setResourceName(topic)
                                .setConfigurationKeys(settings))
                        .toList());
    }

    private static Map<String, Definition> views(DescribeConfigsResponse response) {
        var views = new TreeMap<String, Definition>();
        for (var topic : response.data().results()) {
            var source = "";
            var filter = "";
            for (var config : topic.configs()) {
                if (config.name().equals(ViewSettings.SOURCE.name())) source = config.value();
                if (config.name().equals(ViewSettings.FILTER.name())) filter = config.value();
            }
            if (!source.isEmpty()) views.put(topic.resourceName(), new Definition(source, filter));
        }
        return views;
    }
}
