package io.millrace.metadata.controller;

import static io.millrace.metadata.controller.TestController.id;
import static io.millrace.metadata.controller.TestController.topic;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.command.ConfigCommand.ConfigEntry;
import io.millrace.metadata.command.ControllerResponse.CreatedTopic;
import io.millrace.metadata.command.ControllerResponse.GrownTopic;
import io.millrace.metadata.command.ControllerResponse.PartitionsCreated;
import io.millrace.metadata.command.ControllerResponse.TopicsCreated;
import io.millrace.metadata.command.ControllerResponse.TopicsDeleted;
import io.millrace.metadata.command.TopicCommand.CreatePartitions;
import io.millrace.metadata.command.TopicCommand.CreateTopics;
import io.millrace.metadata.command.TopicCommand.CreationDefaults;
import io.millrace.metadata.command.TopicCommand.DeleteTopics;
import io.millrace.metadata.command.TopicCommand.NewPartitions;
import io.millrace.metadata.command.TopicCommand.NewTopic;
import io.millrace.metadata.command.TopicCommand.TopicRef;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.MetadataRecord.FeatureLevelSet;
import io.millrace.metadata.image.TopicNameRules;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/// Creates and deletes views as clients do: as topics.
class ViewCreationTest {

    private final TestController cluster = TestController.createWithNodes(1, 2);

    ViewCreationTest() {
        execute(topic("orders", 3, 2), topic(TopicNameRules.CONSUMER_OFFSETS, 4, 1));
    }

    private List<CreatedTopic> execute(NewTopic... topics) {
        var command = new CreateTopics(List.of(topics), new CreationDefaults(1, -1), 0, false);
        return ((TopicsCreated) cluster.execute(command)).topics();
    }

    private static NewTopic view(String name, int partitions, String... settings) {
        var configs = new ArrayList<ConfigEntry>();
        for (int i = 0; i < settings.length; i += 2) configs.add(new ConfigEntry(settings[i], settings[i + 1]));
        return new NewTopic(name, id(name), partitions, -1, List.of(), configs);
    }

    private static NewTopic view(String name, String source, String filter) {
        return view(name, -1, "view.source", source, "view.filter", filter);
    }

    private String refusal(NewTopic requested) {
        var result = execute(requested).getFirst();
        assertTrue(cluster.image().readableTopic(requested.name()).isEmpty()
                || result.code() == Errors.TOPIC_ALREADY_EXISTS);
        return result.code() + ": " + result.message();
    }

    @Test
    void aViewIsCreatedAsATopicWithTheSettingsOfAView() {
        var created = execute(view("eu", "orders", "region = 'EU'")).getFirst();
        assertEquals(Errors.NONE, created.code());
        assertEquals(Map.of("view.source", "orders", "view.filter", "region = 'EU'"), created.configs());
        var view = cluster.image().view("eu").orElseThrow();
        assertEquals(id("orders"), view.source());
        assertEquals(cluster.image().readableTopic("eu").orElseThrow(), created.topic());
        assertEquals(
                3,
                cluster.image().readableTopic("eu").orElseThrow().partitions().size());
    }

    @Test
    void whatCannotBeAViewIsRefused() {
        execute(view("eu", "orders", "region = 'EU'"));
        assertEquals(
                "INVALID_CONFIG: view.filter, at character 10: a text is in single quotes: 'EU'.",
                refusal(view("a", "orders", "region = EU")));
        assertEquals(
                "UNKNOWN_TOPIC_OR_PARTITION: The source 'order' does not exist.",
                refusal(view("a", "order", "region = 'EU'")));
        assertEquals(
                "INVALID_REQUEST: eu is a view itself; create the view from its source.",
                refusal(view("a", "eu", "region = 'EU'")));
        assertEquals(
                "INVALID_REQUEST: There are no views of the internal topic __consumer_offsets",
                refusal(view("a", TopicNameRules.CONSUMER_OFFSETS, "region = 'EU'")));
        assertEquals(
                "INVALID_TOPIC_EXCEPTION: __share_group_state is the name of an internal topic.",
                refusal(view(TopicNameRules.SHARE_GROUP_STATE, "orders", "region = 'EU'")));
        assertEquals(
                "INVALID_PARTITIONS: A view has the partitions of its source, here 3: leave out their number.",
                refusal(view("a", 2, "view.source", "orders", "view.filter", "EXISTS a")));
        assertEquals(
                "INVALID_CONFIG: A view has no settings but view.source and view.filter: retention.ms applies to its source.",
                refusal(view("a", 3, "view.source", "orders", "retention.ms", "5")));
        assertEquals(
                "TOPIC_ALREADY_EXISTS: Topic 'eu' already exists.", refusal(view("eu", "orders", "EXISTS region")));
        assertEquals("TOPIC_ALREADY_EXISTS: Topic 'eu' already exists.", refusal(topic("eu", 1, 1)));
        assertEquals(
                "TOPIC_ALREADY_EXISTS: Topic 'orders' already exists.",
                refusal(view("orders", "orders", "EXISTS region")));
    }

    @Test
    void aTopicHasALimitedNumberOfViews() {
        execute(view("a", "orders", "EXISTS a"));
        var more = IntStream.range(0, ViewCreation.MAX_VIEWS)
                .mapToObj(i -> view("v" + i, "orders", "EXISTS a"))
                .toArray(NewTopic[]::new);
        var codes = execute(more).stream().map(CreatedTopic::code).toList();
        assertEquals(ViewCreation.MAX_VIEWS - 1, Collections.frequency(codes, Errors.NONE));
        assertEquals(Errors.POLICY_VIOLATION, codes.getLast());
        assertEquals("POLICY_VIOLATION: orders has 100 views, the limit.", refusal(view("b", "orders", "EXISTS a")));
    }

    @Test
    void anOlderClusterHasNoViews() {
        var older = TestController.withNodes(1);
        older.create("orders", 1);
        var command =
                new CreateTopics(List.of(view("eu", "orders", "region = 'EU'")), new CreationDefaults(1, -1), 0, false);
        var result = ((TopicsCreated) older.execute(command)).topics().getFirst();
        assertEquals(Errors.UNSUPPORTED_VERSION, result.code());
        assertTrue(older.image().views().isEmpty());
    }

    @Test
    void wildcardsWaitUntilAllNodesCanParseThem() {
        var withWildcard = view("eu", "orders", "key MATCHES 'eu.#'");
        cluster.apply(List.of(new FeatureLevelSet(ClusterLevel.FEATURE, ClusterLevel.QUEUES.number())));
        assertTrue(refusal(withWildcard).startsWith("UNSUPPORTED_VERSION: Filters cannot use MATCHES"));

        cluster.apply(List.of(new FeatureLevelSet(ClusterLevel.FEATURE, ClusterLevel.LINKS.number())));
        assertEquals(Errors.NONE, execute(withWildcard).getFirst().code());
    }

    @Test
    void aViewIsDeletedLikeATopic() {
        execute(view("eu", "orders", "region = 'EU'"), view("us", "orders", "region = 'US'"));
        delete(new TopicRef.ByName("eu"));
        assertTrue(cluster.image().view("eu").isEmpty());
        assertTrue(cluster.image().topic("orders").isPresent());
        delete(new TopicRef.ByName("orders"), new TopicRef.ById(id("us")));
        assertTrue(cluster.image().views().isEmpty());
    }

    private void delete(TopicRef... topics) {
        var deleted = ((TopicsDeleted) cluster.execute(new DeleteTopics(List.of(topics)))).topics();
        for (var result : deleted) assertEquals(Errors.NONE, result.code());
    }

    @Test
    void aViewDoesNotGrowByItself() {
        execute(view("eu", "orders", "region = 'EU'"));
        var command = new CreatePartitions(List.of(new NewPartitions("eu", 5, null)), 0, false);
        assertEquals(
                List.of(new GrownTopic(
                        "eu", Errors.INVALID_REQUEST, "eu is a view: it has the partitions of its source.")),
                ((PartitionsCreated) cluster.execute(command)).topics());
    }
}
