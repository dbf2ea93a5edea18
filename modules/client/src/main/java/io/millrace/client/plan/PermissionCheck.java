package io.millrace.client.plan;

import io.millrace.client.Call;
import io.millrace.client.ClientException;
import io.millrace.client.CoordinatorRequests;
import io.millrace.client.Failure;
import io.millrace.client.RequestSender;
import io.millrace.client.Subject;
import io.millrace.model.access.MissingRight;
import io.millrace.model.access.ResourceType;
import io.millrace.wire.PrivateTag;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.MetadataRequest;

/// Asks the cluster what the user may do, also with topics and groups that do not exist yet.
///
/// The answers are Kafka's "authorized operations", which only a user that may describe the resource gets. The
/// permissions to read, write, delete and alter imply that. Steps check other permissions in [Step#validate].
public final class PermissionCheck {

    /// The last version that describes a missing group without an error.
    private static final int DESCRIBE_GROUPS = 5;

    private static final int NO_OPERATIONS = 0;

    private PermissionCheck() {}

    /// @throws ClientException with the first permission that is missing
    public static void require(RequestSender kafka, List<Permission> needed) throws IOException, InterruptedException {
        var missing = missing(kafka, needed);
        if (missing.isEmpty()) return;
        var first = missing.getFirst();
        var right = new MissingRight(kafka.user(), first.operation(), first.type(), first.name());
        throw new ClientException(Failure.Refused.lacking(right, Subject.NONE));
    }

    /// The permissions that the user lacks.
    public static List<Permission> missing(RequestSender kafka, List<Permission> needed)
            throws IOException, InterruptedException {
        var topics = ofTopics(
                kafka,
                needed.stream()
                        .filter(each -> each.type() == ResourceType.TOPIC)
                        .map(Permission::name)
                        .distinct()
                        .toList());
        var missing = new ArrayList<Permission>();
        for (var permission : new LinkedHashSet<>(needed)) {
            int allowed = switch (permission.type()) {
                case TOPIC -> topics.getOrDefault(permission.name(), NO_OPERATIONS);
                case GROUP -> ofGroup(kafka, permission.name());
                case CLUSTER -> ofCluster(kafka);
                default -> throw new IllegalArgumentException("cannot be checked: " + permission);
            };
            int bit = 1 << permission.operation().code();
            if ((allowed & bit) == 0 && permission.orOnCluster()) allowed = ofCluster(kafka);
            if ((allowed & bit) == 0) missing.add(permission);
        }
        return missing;
    }

    private static Map<String, Integer> ofTopics(RequestSender kafka, List<String> topics)
            throws IOException, InterruptedException {
        var operations = new HashMap<String, Integer>();
        if (topics.isEmpty()) return operations;
        var request = new MetadataRequestData()
                .setTopics(MetadataRequest.convertToMetadataRequestTopic(topics))
                .setAllowAutoTopicCreation(false)
                .setIncludeTopicAuthorizedOperations(true);
        for (var topic : kafka.send(Call.of(request)).topics())
            operations.put(topic.name(), topic.topicAuthorizedOperations());
        return operations;
    }

    private static int ofGroup(RequestSender kafka, String group) throws IOException, InterruptedException {
        var request = new DescribeGroupsRequestData().setGroups(List.of(group)).setIncludeAuthorizedOperations(true);
        try {
            var described = new CoordinatorRequests(group)
                    .send(
                            kafka,
                            Call.of(request).withVersion(DESCRIBE_GROUPS),
                            response ->
                                    Errors.forCode(response.groups().getFirst().errorCode()))
                    .groups()
                    .getFirst();
            ClientException.check(described.errorCode(), null, Subject.group(group));
            return described.authorizedOperations();
        } catch (ClientException e) {
            if (e.isMissingRight()) return NO_OPERATIONS;
            throw e;
        }
    }

    private static int ofCluster(RequestSender kafka) throws IOException, InterruptedException {
        var request = new DescribeClusterRequestData().setIncludeClusterAuthorizedOperations(true);
        PrivateTag.CLUSTER_DELETE.add(request);
        var response = kafka.send(Call.of(request));
        ClientException.check(response.errorCode(), response.errorMessage(), "the cluster");
        return response.clusterAuthorizedOperations();
    }
}
