package io.millrace.broker.activity;

import io.millrace.broker.split.KeySamples;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.rights.AccessPolicy;
import io.millrace.metadata.rights.EffectiveRights;
import io.millrace.model.Promise;
import io.millrace.model.access.Client;
import io.millrace.model.access.Operation;
import io.millrace.model.activity.ClientError;
import io.millrace.model.activity.ClientIdentity;
import io.millrace.model.activity.ClientQuery;
import io.millrace.model.activity.ClientReport;
import io.millrace.model.activity.KeyReport;
import io.millrace.model.activity.ReaderReport;
import io.millrace.replica.Shard;
import io.millrace.replica.Shards;
import io.millrace.replica.context.ShardContext;
import io.millrace.request.RequestContext;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Answers a [ClientQuery] from the tables of all loops.
///
/// Who may describe the cluster sees all clients, everybody else those of the own user. Either sees the name of a
/// topic or group only with the right to describe it. Names are hidden before the query is compared with them.
public final class ClientListing {

    /// In one answer. Clients that match the query come first, and among them the busiest.
    private static final int MAX_CLIENTS = 1_000;

    private final ClientRecorder recorder;
    private final KeySamples samples;
    private final Shards shards;
    private final ShardContext node;
    private final AccessPolicy policy;

    public ClientListing(
            ClientRecorder recorder, KeySamples samples, Shards shards, ShardContext node, AccessPolicy policy) {
        this.recorder = recorder;
        this.samples = samples;
        this.shards = shards;
        this.node = node;
        this.policy = policy;
    }

    public Promise<ClientQuery.Answer> answer(RequestContext context, ClientQuery query) {
        boolean hasAllUsers = context.access().allowsInCluster(Operation.DESCRIBE);
        var principal = context.principal().toString();
        var parts = shards.collect(
                context.shard(),
                owner -> ofLoop(owner, principal, hasAllUsers),
                () -> new ClientQuery.Answer(List.of(), false, hasAllUsers));
        return parts.map(answers -> {
            var byMatch =
                    ClientReport.merge(answers.stream()
                                    .flatMap(each -> each.clients().stream())
                                    .toList())
                            .stream()
                            .map(client -> visible(context, client))
                            .collect(Collectors.partitioningBy(query::matches));
            var matching = byMatch.getOrDefault(true, List.of());
            // the other clients may match by what they do at other nodes
            var clients = Stream.concat(matching.stream(), byMatch.getOrDefault(false, List.of()).stream());
            boolean isComplete =
                    matching.size() <= MAX_CLIENTS && answers.stream().allMatch(ClientQuery.Answer::isComplete);
            return new ClientQuery.Answer(clients.limit(MAX_CLIENTS).toList(), isComplete, hasAllUsers);
        });
    }

    /// The clients that have looked for the group of the query, or fetch from its topics.
    public Promise<List<ReaderReport>> readers(RequestContext context, ClientQuery query) {
        var access = context.access();
        boolean hasAllUsers = access.allowsInCluster(Operation.DESCRIBE);
        var principal = context.principal().toString();
        var group = access.allowsForGroup(Operation.DESCRIBE, query.group()) ? query.group() : "";
        var topics = query.topics().stream()
                .filter(name -> access.allowsForTopic(Operation.DESCRIBE, name))
                .flatMap(name -> context.image().readableTopic(name).stream())
                .toList();
        Function<Shard, List<ReaderReport>> ofLoop =
                owner -> recorder.table(owner).all(node.clock().monotonicNs()).stream()
                        .filter(client ->
                                hasAllUsers || client.identity().principal().equals(principal))
                        .flatMap(client -> client.reportReading(group, topics).stream())
                        .toList();
        var parts = shards.collect(context.shard(), ofLoop, List::<ReaderReport>of);
        return parts.map(
                all -> all.stream().flatMap(List::stream).limit(MAX_CLIENTS).toList());
    }

    /// How clients place the keys of the query's topics.
    public List<KeyReport> keys(RequestContext context, ClientQuery query) {
        boolean hasAllUsers = context.access().allowsInCluster(Operation.DESCRIBE);
        var principal = context.principal().toString();
        return query.topics().stream()
                .filter(name -> context.access().allowsForTopic(Operation.DESCRIBE, name))
                .flatMap(name -> context.image().topic(name).stream())
                .flatMap(topic -> samples.report(topic, node.clock().monotonicNs()).stream())
                .map(report -> hasAllUsers || report.identity().principal().equals(principal)
                        ? report
                        : report.ofAnotherUser())
                .limit(MAX_CLIENTS)
                .toList();
    }

    private ClientQuery.Answer ofLoop(Shard shard, String principal, boolean hasAllUsers) {
        long nowNs = node.clock().monotonicNs();
        var table = recorder.table(shard);
        var reports = table.all(nowNs).stream()
                .filter(client -> hasAllUsers || client.identity().principal().equals(principal))
                .map(client -> client.report(node.nodeId(), shard.image(), nowNs))
                .toList();
        return new ClientQuery.Answer(reports, !table.isFull(), hasAllUsers);
    }

    private ClientReport visible(RequestContext context, ClientReport client) {
        Predicate<String> knowsTopic = name -> context.access().allowsForTopic(Operation.DESCRIBE, name);
        Predicate<String> knowsGroup = name -> context.access().allowsForGroup(Operation.DESCRIBE, name);
        var names = new ClientReport.Names(
                client.names().writes().stream().filter(knowsTopic).toList(),
                client.names().reads().stream().filter(knowsTopic).toList(),
                client.names().groups().stream().filter(knowsGroup).toList());
        var errors = new ArrayList<ClientError>();
        for (var error : client.errors()) {
            var topic = knowsTopic.test(error.kind().topic()) ? error.kind().topic() : "";
            var group = knowsGroup.test(error.kind().group()) ? error.kind().group() : "";
            var kind = new ClientError.Kind(error.kind().api(), error.kind().code(), topic, group);
            // a message may quote a record that its schema refuses
            boolean mayRead = !topic.isEmpty()
                    && (context.access().allowsForTopic(Operation.READ, topic)
                            || client.identity()
                                    .principal()
                                    .equals(context.principal().toString()));
            boolean isOfKnownGroup = !group.isEmpty() && error.kind().topic().isEmpty();
            boolean isDenied = isDenied(context.image(), client.identity(), kind);
            errors.add(new ClientError(
                    kind, mayRead || isOfKnownGroup ? error.message() : "", error.count(), error.ageMs(), isDenied));
        }
        return new ClientReport(
                client.identity(), client.presence(), client.rates(), names, errors, client.throttling());
    }

    private boolean isDenied(ClusterImage image, ClientIdentity client, ClientError.Kind error) {
        var right = error.missingRight(client.principal()).orElse(null);
        var rules = policy.rules(image);
        if (rules == null || right == null) return false;
        return !new EffectiveRights(rules, image, new Client(client.principal(), client.address(), client.userGroups()))
                .decide(right.operation(), right.type(), right.name())
                .isAllowed();
    }
}
