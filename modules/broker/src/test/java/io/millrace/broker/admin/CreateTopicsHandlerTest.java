package io.millrace.broker.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.MetadataRecord.AclAdded;
import io.millrace.metadata.rights.AccessPolicy;
import io.millrace.model.access.AccessRules;
import io.millrace.model.access.Acl;
import io.millrace.model.access.Acl.Permission;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourcePattern;
import io.millrace.model.access.ResourceType;
import io.millrace.replica.Shards;
import io.millrace.request.AccessDecisions;
import io.millrace.request.AutoTopicCreator;
import io.millrace.request.MemoryLog;
import io.millrace.request.MetadataBarrier;
import io.millrace.request.TestRequests;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/// Views that are created by a client that may read `orders`, and no other topic.
class CreateTopicsHandlerTest {

    private static final ClusterImage IMAGE = ClusterImage.EMPTY.after(
            List.of(new AclAdded(
                    new Uuid(9, 1),
                    new Acl(
                            ResourcePattern.of(ResourceType.TOPIC, "orders"),
                            Acl.ANYONE,
                            Acl.ANY_HOST,
                            Operation.READ,
                            Permission.ALLOW))),
            1);

    private static Errors createView(String... sources) throws IOException {
        var quorum = MemoryLog.quorum();
        var shards = new Shards(List.of(TestRequests.shard(IMAGE)));
        var configs = TestRequests.configs(Map.of());
        var handler = new CreateTopicsHandler(
                new AutoTopicCreator(quorum, shards, configs, Uuid::randomUuid),
                new MetadataBarrier(quorum, shards),
                configs);
        var context = TestRequests.of(7, shards.all().getFirst());
        context.limitAccess(new AccessDecisions(AccessPolicy.enforcing(new AccessRules(Set.of(), false)), () -> IMAGE));
        var view = new CreatableTopic().setName("view").setNumPartitions(-1).setReplicationFactor((short) -1);
        for (var source : sources)
            view.configs().add(new CreatableTopicConfig().setName("view.source").setValue(source));
        var request = new CreateTopicsRequestData();
        request.topics().add(view);
        var response = handler.handle(context, request);
        shards.all().getFirst().applyImage(quorum.image());
        return Errors.forCode(response.value().topics().find("view").errorCode());
    }

    /// The controller takes the last source, so that is the one that the client must be allowed to read.
    @Test
    void aViewNeedsTheRightToReadItsSourceAlsoIfTheSettingIsRepeated() throws IOException {
        assertEquals(Errors.TOPIC_AUTHORIZATION_FAILED, createView("salaries"));
        assertEquals(Errors.TOPIC_AUTHORIZATION_FAILED, createView("orders", "salaries"));
        assertEquals(Errors.UNKNOWN_TOPIC_OR_PARTITION, createView("salaries", "orders"), "there are no topics");
    }
}
