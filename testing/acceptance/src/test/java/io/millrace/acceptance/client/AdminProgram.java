package io.millrace.acceptance.client;

import java.lang.reflect.InvocationTargetException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.AdminClient;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/// Calls each admin API that old clients have once, and prints one line for each step, and `done`.
///
/// Arguments: `bootstrap`, `topic` (is created and deleted), `group` (exists and is empty), `full` (a topic with
/// records in partition 0).
public final class AdminProgram {

    private AdminProgram() {}

    public static void main(String[] arguments) throws Exception {
        var args = new Args(arguments);
        var topic = args.text("topic");
        try (var admin = AdminClient.create(args.clientSettings())) {
            System.out.println("nodes " + admin.describeCluster().nodes().get().size());
            var newTopic = new NewTopic(topic, 2, (short) 1).configs(Map.of("retention.ms", "3600000"));
            admin.createTopics(List.of(newTopic)).all().get();
            awaitListed(admin, topic, true);
            System.out.println(
                    "again " + errorOf(admin.createTopics(List.of(newTopic)).all()));
            admin.createPartitions(Map.of(topic, NewPartitions.increaseTo(5)))
                    .all()
                    .get();
            System.out.println("shrink "
                    + errorOf(admin.createPartitions(Map.of(topic, NewPartitions.increaseTo(1)))
                            .all()));
            checkConfigs(admin, topic);
            checkGroup(admin, args.text("group"));
            var toDelete = Map.of(new TopicPartition(args.text("full"), 0), RecordsToDelete.beforeOffset(3));
            admin.deleteRecords(toDelete).all().get();
            admin.deleteTopics(List.of(topic)).all().get();
            awaitListed(admin, topic, false);
        }
        System.out.println("done");
        System.exit(0);
    }

    /// A topic may be listed only some time after its creation, and still be listed after its deletion.
    private static void awaitListed(AdminClient admin, String topic, boolean wanted) throws Exception {
        long deadlineNs = System.nanoTime() + 30_000_000_000L;
        while (admin.listTopics().names().get().contains(topic) != wanted) {
            if (System.nanoTime() - deadlineNs > 0)
                throw new IllegalStateException(
                        topic + (wanted ? " is not listed" : " is still listed") + " after 30 s");
        }
        System.out.println("listed " + topic + " " + wanted);
    }

    private static void checkConfigs(AdminClient admin, String topic) throws Exception {
        var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        System.out.println("retention " + configValue(admin, resource, "retention.ms"));
        // Replaces all settings: those that are not named return to their defaults. Kafka 4.0 removed this method.
        var replaced = new Config(List.of(new ConfigEntry("max.message.bytes", "5000")));
        invokeAll(admin, "alterConfigs", Map.of(resource, replaced));
        System.out.println("max-message " + configValue(admin, resource, "max.message.bytes"));
        System.out.println("retention-replaced "
                + !configValue(admin, resource, "retention.ms").equals("3600000"));
    }

    private static String configValue(AdminClient admin, ConfigResource resource, String name) throws Exception {
        var configs = admin.describeConfigs(List.of(resource)).all().get();
        var config = configs.get(resource);
        if (config == null) throw new IllegalStateException("no configs of " + resource);
        return config.get(name).value();
    }

    @SuppressWarnings("removal") // old clients do not have its replacement, listGroups
    private static void checkGroup(AdminClient admin, String group) throws Exception {
        var ids = admin.listConsumerGroups().all().get().stream()
                .map(listing -> listing.groupId())
                .collect(Collectors.toSet());
        System.out.println("listed " + ids.contains(group));
        var described = admin.describeConsumerGroups(List.of(group)).all().get().get(group);
        if (described == null) throw new IllegalStateException("no description of " + group);
        System.out.println("members " + described.members().size());
        var offsets = admin.listConsumerGroupOffsets(group)
                .partitionsToOffsetAndMetadata()
                .get();
        System.out.println("offsets " + offsets.size());
        admin.deleteConsumerGroups(List.of(group)).all().get();
    }

    /// Calls a method of [AdminClient] that does not exist in every client release.
    private static void invokeAll(AdminClient admin, String method, Map<?, ?> argument) throws Exception {
        try {
            var result = AdminClient.class.getMethod(method, Map.class).invoke(admin, argument);
            var all = (KafkaFuture<?>) result.getClass().getMethod("all").invoke(result);
            var _ = all.get();
        } catch (InvocationTargetException e) {
            throw new IllegalStateException(e.getCause());
        }
    }

    private static String errorOf(KafkaFuture<?> future) throws InterruptedException {
        try {
            var _ = future.get();
            return "none";
        } catch (ExecutionException e) {
            var cause = e.getCause();
            return cause == null ? "unknown" : cause.getClass().getSimpleName();
        }
    }
}
