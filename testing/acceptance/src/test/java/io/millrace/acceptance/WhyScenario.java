package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.cli.CliRun;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Stages each cause that `millrace why` names with real clients, and runs the command that it suggests.
@MillraceOnly("Kafka has no such command")
@Tag("full")
@Tag("commands")
@Weight(2)
@Slow
class WhyScenario {

    private static final String GROUPS = "consumer-groups/";
    private static final Duration POLL = Duration.ofMillis(50);

    private static TenantBroker broker;
    private static Diagnoses why;

    @BeforeAll
    static void start() {
        broker = new TenantBroker(Map.of(
                "group.consumer.heartbeat.interval.ms",
                "200",
                "group.consumer.min.heartbeat.interval.ms",
                "200",
                "log.retention.check.interval.ms",
                "500"));
        why = new Diagnoses(broker.api, broker.process.bootstrap());
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    /// Creates the topic `NAME.in` with two partitions. The first gets records that are a minute old.
    private static void fill(String name, int records, IntFunction<String> key) {
        broker.run("topic create %s.in --partitions 2".formatted(name));
        try (var producer = broker.producer("")) {
            for (int i = 0; i < records; i++) {
                var _ = producer.send(
                        new ProducerRecord<>(name + ".in", 0, System.currentTimeMillis() - 60_000, key.apply(i), "x"));
            }
        }
    }

    /// A member that has got records of `GROUP.in`, and has committed the first offset.
    private static KafkaConsumer<String, String> member(String user, String group, String... more) {
        var settings = Stream.concat(
                Stream.of("group.id=" + group, "client.id=" + group + "-1", "fetch.max.wait.ms=50"), Stream.of(more));
        var consumer = broker.consumer(user, settings.toArray(String[]::new));
        consumer.subscribe(List.of(group + ".in"));
        Await.until("records arrive", () -> !consumer.poll(POLL).isEmpty());
        consumer.commitSync(Map.of(new TopicPartition(group + ".in", 0), new OffsetAndMetadata(0)));
        return consumer;
    }

    /// Keeps a member polling while the checks run, however long they take.
    private static void whilePolling(KafkaConsumer<String, String> member, Runnable checks) {
        var done = CompletableFuture.runAsync(checks, Thread::startVirtualThread);
        while (!done.isDone()) member.poll(POLL);
        done.join();
    }

    @Test
    void aSlowGroupLosesItsMembers() {
        fill("gone", 5, _ -> "k");
        try (var member = member("", "gone")) {
            whilePolling(member, () -> why.expect(GROUPS + "gone", "slow", "gone-1 at 127.0.0.1, with 5 records"));
        }
        why.mend(GROUPS + "gone", why.expect(GROUPS + "gone", "no_members", "The last, gone-1") + " --execute");
        why.why(GROUPS + "never").exits(4);
        broker.api.expect(404, "GET", GROUPS + "never/why", "");
    }

    @Test
    void aStreamsGroupIsSlowAndLosesItsMembers() throws IOException {
        fill("flow", 5, _ -> "k");
        member("", "flow").close();
        broker.run("config set --group flow streams.initial.rebalance.delay.ms=0");
        try (var rpc = RawConnection.connect(broker.process)) {
            var member = new RawStreamsMember(rpc, "flow", "flow.in");
            member.awaitTasks();
            // it never fetches, so in time the cause is another
            Await.until("the member is named", () -> {
                member.heartbeat();
                return why.why(GROUPS + "flow")
                        .out()
                        .matches("(?s).*with 5 records waiting.*(more threads|restores state).*");
            });
            member.send(1, member.request(-1));
        }
        why.mend(GROUPS + "flow", why.expect(GROUPS + "flow", "no_members", "The last, ") + " --execute");
    }

    @ParameterizedTest
    @ValueSource(strings = {"classic", "consumer"})
    void aMemberMissesItsTopicAndLeavesBeforeItsFirstCommit(String protocol) {
        var name = "early-" + protocol;
        try (var member = broker.consumer(
                "",
                "group.id=" + name,
                "client.id=" + name,
                "group.protocol=" + protocol,
                "allow.auto.create.topics=false",
                "enable.auto.commit=false",
                "metadata.max.age.ms=200")) {
            member.subscribe(List.of(name + ".in"));
            whilePolling(member, () -> {
                Await.until("the group exists", () -> broker.run("group list").contains(name));
                why.expect(GROUPS + name, "missing_topic", name + ".in");
            });
            fill(name, 5, _ -> "k");
            Await.until("records arrive", () -> !member.poll(POLL).isEmpty());
        }
        Await.until(
                "the lag is known",
                () -> why.why(GROUPS + name).out().matches("(?s).*has no members.*is 5 records behind.*"));
    }

    @ParameterizedTest
    @CsvSource({"latest, 0, is not behind", "earliest, 5, is 5 records behind"})
    void withoutACommitTheLagCountsFromWhereTheMemberHasBegun(String reset, int lag, String status) {
        var name = "begun-" + reset;
        fill(name, 5, _ -> "k");
        try (var member = broker.consumer(
                "",
                "group.id=" + name,
                "client.id=" + name,
                "group.protocol=classic",
                "auto.offset.reset=" + reset,
                "enable.auto.commit=false")) {
            member.subscribe(List.of(name + ".in"));
            whilePolling(member, () -> {
                Await.until(status, () -> why.why(GROUPS + name).out().contains(status));
                assertEquals(
                        lag,
                        broker.api
                                .get(GROUPS + name + "/offsets")
                                .at("/uncommitted/0/lag")
                                .asInt(-1));
                assertTrue(broker.run("group describe " + name + " --json").contains("\"totalLag\":" + lag));
                var overview = CliRun.at(broker.process.bootstrap(), new byte[0], "status", "--json")
                        .out();
                assertTrue(overview.contains("{\"group\":\"%s\",\"lag\":%d,".formatted(name, lag)), overview);
                var group = broker.api.get(GROUPS + name);
                assertEquals(group.at("/members/0/member_id"), group.at("/leader"));
                assertEquals("127.0.0.1", group.at("/members/0/host").asText());
                assertEquals("range", group.at("/protocol").asText());
                assertTrue(group.at("/generation").asInt() > 0);
            });
        }
    }

    /// As librdkafka does, the client asks for the coordinator and the topic, and does not join.
    @Test
    void aConsumerThatCannotJoinHasMistypedItsTopic() {
        try (var client = broker.consumer("", "group.id=typo", "client.id=typo", "allow.auto.create.topics=false")) {
            client.committed(Set.of(new TopicPartition("odrers", 0)));
            client.partitionsFor("odrers");
            why.expect(GROUPS + "typo", "missing_topic", "odrers");
        }
    }

    @Test
    void anEmptyStreamsGroupMissesItsSource() throws IOException {
        try (var rpc = RawConnection.connect(broker.process)) {
            var member = new RawStreamsMember(rpc, "dry", "dry.in");
            member.heartbeat();
            member.send(1, member.request(-1));
        }
        why.mend(GROUPS + "dry", why.expect(GROUPS + "dry", "missing_topic", "dry.in"));
    }

    /// These become causes after ten seconds, so they are staged together.
    @Test
    void membersDoNotPollAndATransactionStaysOpen() throws Exception {
        for (var name : List.of("stuck", "dropped", "held", "ended")) fill(name, 5, _ -> "k");
        member("", "ended").close();
        try (var stuck = member("", "stuck", "group.protocol=consumer");
                var _ = member("", "dropped", "max.poll.interval.ms=8000");
                var held = member("", "held", "isolation.level=read_committed");
                var producer = broker.producer(
                        "", "client.id=ended-1", "transactional.id=billing", "transaction.timeout.ms=600000")) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("held.in", 0, "k", "x")).get();
            held.commitSync(Map.of(new TopicPartition("held.in", 0), new OffsetAndMetadata(5)));
            whilePolling(held, () -> {
                Await.until("repeated commits do not count as work", Duration.ofMinutes(1), () -> {
                    stuck.commitSync(Map.of(new TopicPartition("stuck.in", 0), new OffsetAndMetadata(0)));
                    return broker.api.get(GROUPS + "stuck/why").toString().contains("not_polling");
                });
                why.run(why.expect(GROUPS + "stuck", "not_polling", "Member stuck-1 at 127.0.0.1 does not poll"));
                why.expect(GROUPS + "dropped", "not_polling", "dropped-1");
                // the producer with its client id is not that member
                why.expect(GROUPS + "ended", "no_members", "ended-1");
                why.mend(
                        GROUPS + "held",
                        why.expect(GROUPS + "held", "open_transaction", "Transaction billing") + " --yes");
            });
            assertEquals("The group held is not behind.", why.run("millrace why held"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"classic", "consumer"})
    void aMemberThatComesAndGoesIsNamed(String protocol) {
        fill(protocol, 5, _ -> "k");
        for (int i = 0; i < 3; i++)
            member("", protocol, "group.protocol=" + protocol, "client.id=flaky")
                    .close();
        try (var steady = member("", protocol, "group.protocol=" + protocol)) {
            whilePolling(
                    steady,
                    () -> why.expect(GROUPS + protocol, "rebalances", "client flaky at 127.0.0.1 has left 3 times"));
        }
    }

    @Test
    void aMemberThatAsksForRebalancesOrHoldsOneUpIsNamed() {
        fill("restless", 5, _ -> "k");
        try (var second = broker.consumer("", "group.id=restless");
                var first = member("", "restless")) {
            for (int i = 0; i < 3; i++) {
                int generation = first.groupMetadata().generationId();
                first.enforceRebalance();
                Await.until("it has joined again", () -> {
                    first.poll(POLL);
                    return first.groupMetadata().generationId() > generation;
                });
            }
            whilePolling(
                    first, () -> why.expect(GROUPS + "restless", "rebalances", "restless-1 at 127.0.0.1 has changed"));
            second.subscribe(List.of("restless.in"));
            whilePolling(
                    second,
                    () -> Await.until(
                            "the first member is awaited",
                            () -> why.why(GROUPS + "restless").out().contains("waits for member restless-1")));
        }
    }

    @Test
    void aHotKeyIsShownOnlyToThoseWhoMayReadIt() {
        fill("hot", 200, i -> i % 4 == 0 ? "k" + i : "acme");
        var eve = broker.createUser("eve");
        try (var member = member("", "hot")) {
            whilePolling(member, () -> {
                why.run(why.expect(GROUPS + "hot", "hot_key", "Key 'acme' is hot: 150 of the next 200"));
                eve.expect(403, "GET", GROUPS + "hot/why", "");
                eve.expect(403, "GET", "topics/hot.in/why", "");
                why.expect(GROUPS + "hot", "hot_key", "acme");
                why.expectNone("topics/hot.in");
                broker.run("acl allow eve describe group hot");
                assertFalse(eve.get(GROUPS + "hot/why").toString().contains("hot.in"));
                broker.run("acl allow eve describe topic hot.in");
                var seen = eve.get(GROUPS + "hot/why").toString();
                assertTrue(seen.contains("hot_partition") && !seen.contains("acme"), seen);
            });
        }
    }

    @Test
    void aPartitionIsHotWithoutAHotKey() {
        fill("skewed", 200, i -> "k" + i);
        try (var member = member("", "skewed")) {
            whilePolling(
                    member,
                    () -> why.expect(GROUPS + "skewed", "hot_partition", "Partition 0 of skewed.in has got 100%"));
        }
    }

    @Test
    void aConsumerLacksRightsAndThenExceedsItsQuota() {
        fill("audit", 90, _ -> "k".repeat(150));
        broker.createUser("ann");
        broker.run("acl allow ann describe topic audit.in");
        for (var right : List.of("group audit", "topic audit.in")) {
            try (var consumer = broker.consumer("ann", "group.id=audit")) {
                consumer.subscribe(List.of("audit.in"));
                assertThrows(AuthorizationException.class, () -> consumer.poll(Duration.ofMinutes(1)));
            }
            why.run(why.expect(GROUPS + "audit", "missing_right", "User ann may not read " + right));
        }
        broker.run("quota set consumer_byte_rate=1000 --user ann");
        try (var member = member("ann", "audit")) {
            whilePolling(
                    member,
                    () -> assertEquals(
                            "millrace quota set consumer_byte_rate=2000 --user ann",
                            why.expect(GROUPS + "audit", "quota", "audit-1")));
        }
    }

    @Test
    void aProducerLacksARightExceedsItsQuotaAndIsRefused() throws Exception {
        broker.run("topic create sales --config max.message.bytes=200000");
        broker.createUser("bob");
        try (var producer = broker.producer("bob")) {
            assertThrows(AuthorizationException.class, () -> producer.partitionsFor("sales"));
        }
        why.mend("topics/sales", why.expect("topics/sales", "missing_right", "User bob"));
        broker.run("quota set producer_byte_rate=10000 --client-id till");
        try (var producer = broker.producer("bob", "client.id=till")) {
            producer.send(new ProducerRecord<>("sales", "x".repeat(110_000))).get();
            why.run(why.expect("topics/sales", "quota", "producer_byte_rate=10000"));
            why.mend("topics/sales", "millrace quota remove --client-id till");
            assertThrows(
                    ExecutionException.class,
                    () -> producer.send(new ProducerRecord<>("sales", "x".repeat(300_000)))
                            .get());
            why.expect("topics/sales", "refused", "MESSAGE_TOO_LARGE");
        }
    }

    @Test
    void aConsumerMayNotEvenDescribeItsTopic() {
        fill("blind", 5, _ -> "k");
        member("", "blind").close();
        broker.createUser("cid");
        try (var consumer = broker.consumer("cid", "group.id=blind")) {
            assertThrows(AuthorizationException.class, () -> consumer.partitionsFor("blind.in"));
        }
        why.run(why.expect(GROUPS + "blind", "missing_right", "User cid may not describe topic blind.in"));
        why.expect(GROUPS + "blind", "no_members", "no members");
        why.expect("topics/__consumer_offsets", "read_only", "internal");
    }

    @Test
    void aDiskQuotaIsExceeded() {
        fill("acme", 15, _ -> "k".repeat(100_000));
        broker.run("quota set disk_bytes=1048576 --prefix acme.");
        why.mend("topics/acme.in", why.expect("topics/acme.in", "disk_quota", "'acme.'"));
    }

    @Test
    void aWorkerHoldsAllLocks() {
        fill("jobs", 300, _ -> "k");
        broker.run(
                "config set --group jobs share.auto.offset.reset=earliest share.partition.max.record.locks=100 share.record.lock.duration.ms=60000");
        var settings = Map.<String, Object>of(
                "bootstrap.servers",
                broker.process.bootstrap(),
                "group.id",
                "jobs",
                "share.acquire.mode",
                "record_limit",
                "max.poll.records",
                100);
        try (var worker = new KafkaShareConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            worker.subscribe(List.of("jobs.in"));
            Await.until("records arrive", () -> !worker.poll(POLL).isEmpty());
            Await.until(
                    "the stall is named",
                    () -> why.why(GROUPS + "jobs").out().contains("members hold as many records"));
        }
    }

    @Test
    void aQueueHasNoWorkers() {
        broker.run("queue create mails");
        broker.api.expect(201, "POST", "topics/mails/messages", "{\"value\": 1}");
        why.expect(GROUPS + "mails", "no_members", "no members");
        assertTrue(why.why(GROUPS + "mails").out().contains("The topic mails is writable."));
    }

    @Test
    void aTopicIsReadOnlyOrItsDiskFull() {
        try (var node = BrokerProcess.start(Map.of())) {
            var ofNode = new Diagnoses(HttpApi.of(node), node.bootstrap());
            ofNode.mend("topics/orders", "millrace topic create orders");
            ofNode.run("millrace topic view create orders.eu --from orders --where region='EU'");
            ofNode.run(ofNode.expect("topics/orders.eu", "read_only", "a view"));
            broker.run("topic create copied");
            ofNode.run("millrace link create east --topics copied --from " + broker.process.bootstrap());
            Await.until(
                    "the mirror exists", () -> ofNode.run("millrace topic list").contains("copied"));
            ofNode.mend("topics/copied", ofNode.expect("topics/copied", "read_only", "mirror") + " --yes");
            why.expect("topics/copied", "read_only", "Another cluster");
            node.terminate();
            node.restartWith(Map.of("log.dir.reserve.bytes", Long.toString(1L << 60)));
            ofNode.run(ofNode.expect("topics/orders", "disk_full", "The disk of node 1 is full") + " --yes");
        }
    }

    @Test
    void aNodeOfThreeIsDown() throws Exception {
        try (var cluster = Cluster.start(3);
                var admin = TestTopics.admin(cluster.bootstrap())) {
            var ofCluster = new Diagnoses(HttpApi.of(cluster, 1), cluster.bootstrap());
            admin.createTopics(List.of(
                            new NewTopic("orders", Map.of(0, List.of(2, 1, 3)))
                                    .configs(Map.of("min.insync.replicas", "3")),
                            new NewTopic("single", Map.of(0, List.of(3)))))
                    .all()
                    .get();
            try (var producer = new KafkaProducer<>(
                    Map.<String, Object>of("bootstrap.servers", cluster.bootstrap()),
                    new StringSerializer(),
                    new StringSerializer())) {
                for (var topic : List.of("orders", "single"))
                    producer.send(new ProducerRecord<>(topic, "x")).get();
                assertEquals(
                        "[\"orders\",\"single\"]",
                        ofCluster
                                .api()
                                .get("clients?topic=orders")
                                .at("/clients/0/writes")
                                .toString());
            }
            cluster.kill9(3);
            ofCluster.run(ofCluster.expect("topics/orders", "too_few_replicas", "Out of sync: node 3"));
            ofCluster.expect("topics/orders", "out_of_sync", "on node 3");
            Await.until(
                    "the leader is fenced",
                    () -> ofCluster.why("topics/single").out().contains("recover-partition single 0"));
            ofCluster.expect("topics/single", "no_leader", "partition 0");
        }
    }

    /// The consumer group `NAME` and the queue `NAME.q` have not read the three records of `NAME.in`.
    private static void leaveUnread(String name) {
        fill(name, 3, _ -> "k");
        broker.run("group reset-offsets %s --topic %1$s.in --to earliest --execute".formatted(name));
        broker.run("queue create %s.q --topic %1$s.in".formatted(name));
    }

    @Test
    void recordsThatAreDeletedOnRequestAreOnlyNoted() throws Exception {
        leaveUnread("purged");

        try (var admin = broker.process.admin()) {
            admin.deleteRecords(Map.of(new TopicPartition("purged.in", 0), RecordsToDelete.beforeOffset(3)))
                    .all()
                    .get();
        }

        for (var group : List.of("purged", "purged.q")) {
            var said = why.why(GROUPS + group).exits(0).err();
            assertTrue(said.contains("lost 3 records"), said);
            assertTrue(broker.api.get(GROUPS + group + "/why").get("causes").isEmpty());
        }
    }

    @Test
    void aLossToRetentionIsACauseUntilTheOffsetsAreReset() throws Exception {
        leaveUnread("expired");
        // a plain share group, since the jobs of a queue would become dead letters
        broker.run("config unset share.queue.topics share.retry.backoff.ms --group expired.q");
        broker.run("group reset-offsets expired.kafka --topic expired.in --to earliest --execute");
        broker.run("topic delete-records expired.in --partition 0 --before 1 --yes");
        broker.run("config set retention.ms=1ms --topic expired.in --allow-loss");
        for (var group : List.of("expired", "expired.q", "expired.kafka"))
            why.expect(GROUPS + group, "deleted_unread", "lost 3 records");
        for (var group : List.of("expired", "expired.kafka")) awaitStoredLoss(group, 3);

        var commit = "{\"topic\": \"expired.in\", \"partitions\": [{\"partition\": 0, \"offset\": 3}]}";
        broker.api.expect(200, "POST", GROUPS + "expired/offsets", commit);
        why.why(GROUPS + "expired").exits(1);

        broker.run("group reset-offsets expired --to latest --execute");
        broker.run("group reset-offsets expired.q --to latest --execute");
        try (var admin = Admin.create(Map.of("bootstrap.servers", broker.process.bootstrap()))) {
            var end = Map.of(new TopicPartition("expired.in", 0), new OffsetAndMetadata(3));
            admin.alterConsumerGroupOffsets("expired.kafka", end).all().get();
        }
        for (var group : List.of("expired", "expired.q", "expired.kafka")) why.expectNone(GROUPS + group);
    }

    /// `why` sees a deletion at once, but the coordinator looks only every few seconds.
    private static void awaitStoredLoss(String group, int records) {
        var line = "millrace_group_deleted_unread_records\\{.*group=\"%s\".*} %d(\\.0)?".formatted(group, records);
        Await.until(
                "the stored loss of " + group,
                () -> SchemaRequests.get(broker.process.httpUri("/metrics"))
                        .body()
                        .lines()
                        .anyMatch(metric -> metric.matches(line)));
    }
}
