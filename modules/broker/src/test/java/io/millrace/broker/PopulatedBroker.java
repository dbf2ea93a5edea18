package io.millrace.broker;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.broker.group.GroupCoordinator;
import io.millrace.broker.txn.TransactionCoordinator;
import io.millrace.metadata.command.ControllerCommand;
import io.millrace.metadata.command.TopicCommand.CreateTopics;
import io.millrace.metadata.command.TopicCommand.CreationDefaults;
import io.millrace.metadata.command.TopicCommand.NewTopic;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.model.Promise;
import io.millrace.model.access.AccessRules;
import io.millrace.model.access.ResourceType;
import io.millrace.net.OutboundFrame;
import io.millrace.request.ImmediateLoop;
import io.millrace.request.TestConnection;
import io.millrace.request.TestFrame;
import io.millrace.request.login.PasswordChecks;
import io.millrace.request.login.SaslLogin;
import io.millrace.request.login.TokenVerifier;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/// The only node of a cluster, with access control, and with a listener on which clients log in. There may be a
/// topic, a group and a transactional id with the name that all sample requests contain. Only user `root` may use
/// them.
final class PopulatedBroker implements AutoCloseable {

    static final Duration SESSION = Duration.ofMinutes(1);

    /// How invalid tokens begin.
    private static final String WRONG = "wrong";

    private static final String CONSUMER_OFFSETS = "__consumer_offsets";

    private static final Map<String, Uuid> TOPICS = Map.of(
            SampleRequest.NAME,
            BrokerFixture.ORDERS,
            CONSUMER_OFFSETS,
            new Uuid(5, 1),
            "__transaction_state",
            new Uuid(5, 2));

    final BrokerFixture fixture;
    final ApiTable table;
    final SaslFrameHandler handler;

    private final GroupCoordinator groups;
    private final TransactionCoordinator transactions;

    /// @param existing which of topic, group and transactional id exist
    PopulatedBroker(Path directory, Set<ResourceType> existing) throws IOException {
        fixture = new BrokerFixture(directory, 1);
        groups = fixture.groupCoordinator();
        transactions = fixture.transactionCoordinator();
        table = fixture.table(new AccessRules(Set.of("User:root"), false), groups, transactions);
        var requests = new KafkaFrameHandler(table, fixture.shards, fixture.clock, fixture.metrics, fixture.memory);
        var settings = new SaslLogin.Settings(Map.of("OAUTHBEARER", Duration.ZERO), Map.of(), PopulatedBroker::verify);
        handler = new SaslFrameHandler(
                requests,
                () -> settings,
                new PasswordChecks(Runnable::run, new byte[32]),
                BrokerFixture.TOKEN_SECRETS,
                fixture.shards,
                fixture.shardContext,
                _ -> {});
        TOPICS.forEach((name, id) -> {
            if (!name.equals(SampleRequest.NAME) || existing.contains(ResourceType.TOPIC)) createTopic(name, id);
        });
        var admin = logIn("root");
        if (existing.contains(ResourceType.TRANSACTIONAL_ID)) {
            var begin = new InitProducerIdRequestData()
                    .setTransactionalId(SampleRequest.NAME)
                    .setTransactionTimeoutMs(60_000);
            send(admin, ApiKeys.INIT_PRODUCER_ID, 4, begin);
        }
        if (existing.contains(ResourceType.GROUP)) {
            var partition =
                    new OffsetCommitRequestPartition().setPartitionIndex(0).setCommittedOffset(0);
            var topic = new OffsetCommitRequestTopic().setName(CONSUMER_OFFSETS).setPartitions(List.of(partition));
            var commit =
                    new OffsetCommitRequestData().setGroupId(SampleRequest.NAME).setTopics(List.of(topic));
            send(admin, ApiKeys.OFFSET_COMMIT, 9, commit);
        }
    }

    private void createTopic(String name, Uuid id) {
        var topic = new NewTopic(name, id, 1, 1, List.of(), List.of());
        submit(new CreateTopics(List.of(topic), new CreationDefaults(1, 1), 0, false));
    }

    /// The token of a user is the user's name, and perhaps a dot and a group. Tokens
    /// that begin with [#WRONG] are invalid.
    private static TokenVerifier.Result verify(String token) {
        var parts = token.split("[.]", 2);
        return token.startsWith(WRONG)
                ? new TokenVerifier.Result.Invalid("it is wrong")
                : new TokenVerifier.Result.Valid(
                        parts[0], SESSION, parts.length == 1 ? Set.of() : Set.of("Group:" + parts[1]));
    }

    /// Executes a command of the controller.
    void submit(ControllerCommand command) {
        var _ = fixture.quorum.submit(command, new ImmediateLoop()).value();
        run();
    }

    /// Does everything that is due, until the cluster does not change any more.
    private void run() {
        ClusterImage before;
        do {
            before = fixture.quorum.image();
            for (var shard : fixture.shards.all()) {
                var previous = shard.image();
                shard.applyImage(before);
                groups.onMetadataUpdate(shard, previous);
                transactions.onMetadataUpdate(shard);
            }
            fixture.runAll();
        } while (fixture.quorum.image().index() != before.index());
    }

    /// A connection that has just been opened.
    TestConnection connect() {
        var client = new TestConnection(fixture.loops.getFirst());
        handler.onOpened(client);
        return client;
    }

    /// A connection on which a client has sent this token.
    TestConnection logIn(String token) {
        return logIn(connect(), token);
    }

    /// Sends a token on a connection, which may have a login already.
    TestConnection logIn(TestConnection client, String token) {
        send(client, ApiKeys.SASL_HANDSHAKE, 1, new SaslHandshakeRequestData().setMechanism("OAUTHBEARER"));
        var message = "n,,\u0001auth=Bearer %s\u0001\u0001".formatted(token).getBytes(UTF_8);
        send(client, ApiKeys.SASL_AUTHENTICATE, 2, new SaslAuthenticateRequestData().setAuthBytes(message));
        // the client confirms that it was refused
        var end = new SaslAuthenticateRequestData().setAuthBytes(new byte[] {1});
        if (token.startsWith(WRONG)) send(client, ApiKeys.SASL_AUTHENTICATE, 2, end);
        return client;
    }

    /// Sends a request and does what follows from it. The response is not done if the request waits for something.
    Promise<OutboundFrame> send(TestConnection client, ApiKeys api, int version, ApiMessage request) {
        var response = handler.onFrame(client, TestFrame.of(api, version, request));
        run();
        return response;
    }

    void disconnect(TestConnection client) {
        client.disconnect();
        run();
    }

    /// What requests can change: the metadata, the records of all partitions, the groups and the transactions.
    String state() {
        var text = new StringBuilder("metadata " + fixture.quorum.image().index());
        TOPICS.forEach((name, id) -> text.append("\n%s %s".formatted(name, endOffset(id))));
        var name = List.of(SampleRequest.NAME);
        text.append(ask(ApiKeys.LIST_GROUPS, 5, new ListGroupsRequestData()));
        text.append(ask(ApiKeys.DESCRIBE_GROUPS, 5, new DescribeGroupsRequestData().setGroups(name)));
        text.append(
                ask(ApiKeys.DESCRIBE_TRANSACTIONS, 0, new DescribeTransactionsRequestData().setTransactionalIds(name)));
        return text.toString();
    }

    private String endOffset(Uuid topic) {
        var partition = fixture.shards.owner(topic, 0).partitionIfOpen(topic, 0);
        return partition == null ? "is closed" : "ends at " + partition.logEndOffset();
    }

    private String ask(ApiKeys api, int version, ApiMessage request) {
        var admin = logIn("root");
        var response = new ResponseFrame(
                        api, version, send(admin, api, version, request).value())
                .text();
        disconnect(admin);
        return response;
    }

    @Override
    public void close() {
        fixture.close();
    }
}
