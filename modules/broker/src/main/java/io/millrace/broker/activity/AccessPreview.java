package io.millrace.broker.activity;

import io.millrace.broker.security.Logins;
import io.millrace.client.operation.AccessStateOperation.LoginKinds;
import io.millrace.client.operation.AccessStateOperation.RefusedClient;
import io.millrace.client.operation.AccessStateOperation.State;
import io.millrace.config.AccessSettings;
import io.millrace.metadata.image.AccessControlMode;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.rights.AccessPolicy;
import io.millrace.metadata.rights.EffectiveRights;
import io.millrace.model.Promise;
import io.millrace.model.access.AccessRules;
import io.millrace.model.access.Client;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourcePattern;
import io.millrace.model.access.ResourceType;
import io.millrace.model.activity.ClientReport;
import io.millrace.replica.Shard;
import io.millrace.replica.Shards;
import io.millrace.replica.context.ShardContext;
import io.millrace.request.EffectiveConfig;
import io.millrace.request.RequestContext;
import io.millrace.request.activity.ClientActivity;
import io.millrace.wire.operation.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Tells whether this node has access control, and which of its connected clients it would refuse if it had.
///
/// A client counts by the topics that it has written and read, and by its groups and transactional ids. What it does
/// seldom, such as creating a topic, is not recorded.
public record AccessPreview(
        ClientRecorder recorder, Shards shards, ShardContext node, AccessPolicy policy, EffectiveConfig configs) {

    /// In one answer, which says so if there are more.
    private static final int MAX_CLIENTS = 1_000;

    private record OfLoop(List<RefusedClient> clients, boolean isComplete) {}

    public Promise<Reply<State>> answer(RequestContext context, boolean withClients) {
        var image = context.image();
        var rules = policy.rulesIn(image.accessControl(), AccessControlMode.enforcedIn(image.accessControl()));
        boolean isEnforced = policy.isEnforced(image);
        boolean admitsSender = new EffectiveRights(rules, image, context.client())
                .decide(Operation.ALTER, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME)
                .isAllowed();
        Promise<List<OfLoop>> parts = withClients && !isEnforced
                ? shards.collect(
                        context.shard(), shard -> ofLoop(shard, rules, image), () -> new OfLoop(List.of(), false))
                : Promise.completed(List.of());
        return parts.map(loops -> {
            var clients = loops.stream()
                    .flatMap(loop -> loop.clients().stream())
                    .distinct()
                    .toList();
            return Reply.of(new State(
                    policy.authorizer(),
                    isEnforced,
                    image.accessControl().mode().isEnforced(),
                    loginKinds(image),
                    admitsSender,
                    rules.allowsResourcesWithoutAcl(),
                    clients.stream().limit(MAX_CLIENTS).toList(),
                    clients.size() <= MAX_CLIENTS && loops.stream().allMatch(OfLoop::isComplete)));
        });
    }

    private LoginKinds loginKinds(ClusterImage image) {
        var values = configs.serverValues(image);
        var logins = new Logins(image, values);
        return new LoginKinds(
                logins.exist(),
                logins.areOnlyStoredUsers(),
                !values.get(AccessSettings.GROUPS_CLAIM).isEmpty());
    }

    private OfLoop ofLoop(Shard shard, AccessRules rules, ClusterImage image) {
        long nowNs = node.clock().monotonicNs();
        var table = recorder.table(shard);
        var refused = new ArrayList<RefusedClient>();
        for (var activity : table.all(nowNs)) {
            var report = activity.report(node.nodeId(), image, nowNs);
            if (report.presence().connections() > 0)
                check(activity, report, rules, image).ifPresent(refused::add);
        }
        return new OfLoop(refused, !table.isFull());
    }

    private static Optional<RefusedClient> check(
            ClientActivity activity, ClientReport report, AccessRules rules, ClusterImage image) {
        var identity = report.identity();
        var client = new Client(identity.principal(), identity.address(), identity.userGroups());
        var rights = new EffectiveRights(rules, image, client);
        var missing = new ArrayList<String>();
        addMissing(rights, Operation.WRITE, ResourceType.TOPIC, report.names().writes(), missing);
        addMissing(rights, Operation.READ, ResourceType.TOPIC, report.names().reads(), missing);
        addMissing(rights, Operation.READ, ResourceType.GROUP, report.names().groups(), missing);
        addMissing(rights, Operation.WRITE, ResourceType.TRANSACTIONAL_ID, activity.transactionalIds(), missing);
        if (missing.isEmpty() && hasAnyPermission(rules, image, client)) return Optional.empty();
        return Optional.of(new RefusedClient(identity.principal(), identity.clientId(), identity.address(), missing));
    }

    private static void addMissing(
            EffectiveRights rights, Operation operation, ResourceType type, List<String> names, List<String> missing) {
        for (var name : names)
            if (!rights.decide(operation, type, name).isAllowed())
                missing.add(operation + " " + ResourcePattern.of(type, name));
    }

    private static boolean hasAnyPermission(AccessRules rules, ClusterImage image, Client client) {
        for (var type : ResourceType.values())
            for (var operation : Operation.values())
                if (rules.isAllowedForAny(image.accessControl().acls(), client, operation, type)) return true;
        return false;
    }
}
