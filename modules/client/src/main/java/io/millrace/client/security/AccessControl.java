package io.millrace.client.security;

import static io.millrace.client.operation.AccessControlOperation.ACCESS_CONTROL;
import static io.millrace.client.operation.AccessStateOperation.ACCESS_STATE;

import io.millrace.client.Call;
import io.millrace.client.ClientException;
import io.millrace.client.Failure;
import io.millrace.client.Remedy;
import io.millrace.client.RequestSender;
import io.millrace.client.UnansweredException;
import io.millrace.client.activity.NodeSurvey;
import io.millrace.client.cluster.ClusterProblem;
import io.millrace.client.config.ClusterFeatures;
import io.millrace.client.operation.AccessControlOperation.Action;
import io.millrace.client.operation.AccessStateOperation.LoginKinds;
import io.millrace.client.operation.AccessStateOperation.State;
import io.millrace.client.plan.Cost;
import io.millrace.client.plan.Effect;
import io.millrace.client.plan.Permission;
import io.millrace.client.plan.Plan;
import io.millrace.client.plan.Step;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.rights.AccessPolicy.Authorizer;
import io.millrace.model.NameText;
import io.millrace.model.access.Acl;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/// Finds out whether a cluster is open, and plans to turn its access control on.
public final class AccessControl {

    private static final int MAX_TEXT_CHARS = 2_000;

    private AccessControl() {}

    /// The plan that turns access control on; empty if the metadata says so already. Its costs are the connected
    /// clients of all nodes that would be refused.
    ///
    /// @throws ClientException if a node would stay open, or the user would be locked out
    public static Plan enable(RequestSender kafka) throws IOException, InterruptedException {
        requireUpgrade(kafka);
        var survey = new NodeSurvey(kafka);
        var states = new TreeMap<Integer, State>();
        var costs = new ArrayList<Cost>();
        for (int node : survey.nodes()) {
            var state = survey.ask(node, _ -> ask(kafka, node, true)).flatMap(answer -> answer);
            state.ifPresent(answer -> states.put(node, answer));
            if (state.isEmpty()) costs.add(unknown(node, "it does not respond"));
            else if (!state.get().hasAllClients()) costs.add(unknown(node, "it has more clients than it can list"));
        }
        requireNoneTurnedOff(states);
        if (states.values().stream().anyMatch(State::isRecorded)) return Plan.of();
        if (!states.values().stream().allMatch(State::admitsSender))
            throw conflict(
                    "you could not change users and ACLs afterwards",
                    "log in as admin, and run this again; if there is no such user: millrace user create admin");
        costs.addAll(refusedClients(states));
        var warnings = costs.isEmpty()
                ? List.<String>of()
                : List.of("to give clients their permissions first, run: millrace acl enable --prepare");
        return new Plan(List.of(new Change(Action.ENABLE, costs)), warnings);
    }

    /// The plan after which ACLs can be added without any effect; empty if the cluster has access control.
    public static Plan prepare(RequestSender kafka) throws IOException, InterruptedException {
        requireUpgrade(kafka);
        var state = ask(kafka, kafka.nodeId(), false).orElseThrow(AccessControl::olderRelease);
        requireNoneTurnedOff(new TreeMap<>(Map.of(kafka.nodeId(), state)));
        return state.isEnforced() ? Plan.of() : Plan.of(new Change(Action.PREPARE, List.of()));
    }

    /// The plan that must run before a user's permissions are deleted. Where everybody may use a resource without
    /// ACLs, it leaves a denial for that user on each resource that would lose its last ACL.
    public static Plan keepClosed(RequestSender kafka, List<Acl> ofUser) throws IOException, InterruptedException {
        var deleted =
                new LinkedHashSet<>(ofUser.stream().filter(Acl::isAllowing).toList());
        if (deleted.isEmpty()
                || ask(kafka, kafka.nodeId(), false)
                        .filter(State::opensWithoutAcl)
                        .isEmpty()) return Plan.of();
        var remaining = Acls.read(kafka).stream()
                .filter(acl -> !deleted.contains(acl))
                .map(Acl::resources)
                .distinct()
                .toList();
        var denials = deleted.stream()
                .filter(acl -> remaining.stream().noneMatch(other -> other.covers(acl.resources())))
                .map(acl ->
                        new Acl(acl.resources(), acl.principal(), Acl.ANY_HOST, acl.operation(), Acl.Permission.DENY))
                .distinct()
                .toList();
        if (denials.isEmpty()) return Plan.of();
        return new Plan(
                List.of(new Acls.Create(denials, true)),
                List.of(
                        "denials take the place of permissions, because allow.everyone.if.no.acl.found would open their resources to everybody"));
    }

    /// The problem of a cluster whose clients log in, and then may do everything. Asks only the node of the
    /// session.
    ///
    /// @throws UnansweredException if it is unknown whether the cluster is open
    public static Optional<ClusterProblem> findProblem(RequestSender kafka) throws IOException, InterruptedException {
        return ask(kafka, kafka.nodeId(), false)
                .filter(state -> state.logins().exist() && !state.isEnforced())
                .map(state -> new ClusterProblem(
                        ClusterProblem.Kind.NO_ACCESS_CONTROL,
                        "every user may do everything",
                        "the cluster is open: it has logins but no access control, so every user may do everything",
                        new Remedy.Advice(
                                state.authorizer() == Authorizer.OFF
                                        ? "restart the nodes without their empty authorizer.class.name, and then: "
                                                + "millrace acl enable"
                                        : "see which clients need permissions, and close it: millrace acl enable")));
    }

    /// How clients log in at each node that responds, and whose release can tell.
    static SortedMap<Integer, LoginKinds> logins(RequestSender kafka) throws IOException, InterruptedException {
        var survey = new NodeSurvey(kafka);
        var logins = new TreeMap<Integer, LoginKinds>();
        for (int node : survey.nodes())
            survey.ask(node, _ -> ask(kafka, node, false))
                    .flatMap(answer -> answer)
                    .ifPresent(state -> logins.put(node, state.logins()));
        return logins;
    }

    /// Empty if the node runs an older release.
    private static Optional<State> ask(RequestSender kafka, int node, boolean withClients)
            throws IOException, InterruptedException {
        var response =
                kafka.send(node, Call.of(ACCESS_STATE.request(withClients)).withVersion(0), NodeSurvey.TIMEOUT);
        ClientException.check(response.errorCode(), response.errorMessage(), "node " + node);
        return ACCESS_STATE.readResponse(response);
    }

    private static void requireUpgrade(RequestSender kafka) throws IOException, InterruptedException {
        var levels = ClusterFeatures.describe(kafka).clusterLevels();
        if (levels.isEmpty() || levels.get().current() < ClusterLevel.RECORDED_ACCESS.number()) throw olderRelease();
    }

    private static ClientException olderRelease() {
        return conflict(
                "the upgrade of the cluster is not complete",
                "when all nodes run the new release, complete it: millrace cluster upgrade");
    }

    private static void requireNoneTurnedOff(SortedMap<Integer, State> states) throws ClientException {
        var open = new TreeSet<Integer>();
        for (var node : states.entrySet()) if (node.getValue().authorizer() == Authorizer.OFF) open.add(node.getKey());
        if (!open.isEmpty())
            throw conflict(
                    "%s would stay open, because authorizer.class.name is set to nothing there"
                            .formatted(ClusterProblem.format(open)),
                    "restart without that setting, and run this again");
    }

    private static ClientException conflict(String detail, String advice) {
        return new ClientException(new Failure.Conflict(detail, advice));
    }

    private static Cost unknown(int node, String reason) {
        return new Cost(Cost.Kind.ACCESS, "node " + node, "unknown clients may be refused: " + reason, null);
    }

    /// One cost for each client, with what it lacks at any node.
    private static List<Cost> refusedClients(SortedMap<Integer, State> states) {
        var missing = new TreeMap<String, Set<String>>();
        for (var state : states.values())
            for (var client : state.clients())
                missing.computeIfAbsent(
                                "%s, client %s at %s"
                                        .formatted(client.principal(), client.clientId(), client.address()),
                                _ -> new TreeSet<>())
                        .addAll(client.missing());
        var costs = new ArrayList<Cost>();
        missing.forEach((client, permissions) -> {
            var text = permissions.isEmpty()
                    ? "has no permissions"
                    : "needs permission to " + String.join(", ", permissions);
            costs.add(new Cost(
                    Cost.Kind.ACCESS,
                    NameText.printable(client, MAX_TEXT_CHARS),
                    NameText.printable(text, MAX_TEXT_CHARS),
                    (long) Math.max(1, permissions.size())));
        });
        return costs;
    }

    private record Change(Action action, List<Cost> costs) implements Step {

        @Override
        public String description() {
            return switch (action) {
                case PREPARE -> "let the cluster have ACLs, which have no effect yet";
                case ENABLE -> "turn access control on; a stored user named admin may then do everything";
            };
        }

        @Override
        public List<Permission> permissions() {
            return Acls.ALTER_CLUSTER;
        }

        @Override
        public List<Effect> effects() {
            return costs.stream().<Effect>map(Effect.Known::new).toList();
        }

        @Override
        public void run(RequestSender kafka) throws IOException, InterruptedException {
            var response = kafka.send(Call.of(ACCESS_CONTROL.request(action)));
            ClientException.check(response.errorCode(), response.errorMessage(), "access control");
            if (ACCESS_CONTROL.readResponse(response).isEmpty()) throw olderRelease();
        }
    }
}
