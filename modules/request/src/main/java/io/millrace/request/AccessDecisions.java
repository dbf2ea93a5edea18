package io.millrace.request;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.rights.AccessPolicy;
import io.millrace.metadata.rights.EffectiveRights;
import io.millrace.model.access.AccessRules;
import io.millrace.model.access.Client;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourceType;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// What the clients of one event loop may do, by their [EffectiveRights]. Decisions are remembered until rights
/// change, so that many ACLs do not slow down every request. Connections with the same user, groups and address
/// share them.
public final class AccessDecisions {

    /// At the limit all decisions are forgotten. So they take a few MB at most.
    private static final int MAX_DECISIONS = 20_000;

    /// Topic names are not longer. Decisions about longer names are not remembered, to limit the memory.
    private static final int MAX_NAME_CHARS = 249;

    /// @param name null for any resource of the type
    private record Question(
            Operation operation,
            ResourceType type,
            @Nullable String name) {}

    /// The decisions for one client. An idle connection still refers to them when they are forgotten, and a cleared
    /// map would keep its table.
    private static final class Decisions {
        Map<Question, Boolean> byQuestion = new HashMap<>();

        void release() {
            byQuestion = Map.of();
        }
    }

    private final AccessPolicy policy;
    private final Supplier<ClusterImage> currentImage;
    private final Map<Client, Decisions> decisionsByClient = new HashMap<>();
    private int size;
    private ClusterImage image = ClusterImage.EMPTY;

    /// Those of the [#image].
    private AccessRules rules;

    /// How often all decisions were forgotten.
    private long generation;

    public AccessDecisions(AccessPolicy policy, Supplier<ClusterImage> currentImage) {
        this.policy = policy;
        this.rules = policy.configured();
        this.currentImage = currentImage;
    }

    /// Whether clients are limited now. Before the cluster can have ACLs, their rules would refuse every client.
    public boolean areEnforced() {
        var current = currentImage.get();
        return policy.isEnforced(current) && current.level().includes(ClusterLevel.USERS);
    }

    /// What this client may do, at any time.
    Access of(Client client) {
        return new ClientAccess(client);
    }

    /// Asks with only the relevant groups, so that other groups cost neither time nor memory.
    private final class ClientAccess implements Access {

        private final Client client;
        private Client relevant;
        private Decisions decisions = new Decisions();

        /// The [#generation] to which `relevant` and `decisions` belong.
        private long knownGeneration = -1;

        ClientAccess(Client client) {
            this.client = client;
            this.relevant = client;
        }

        @Override
        public boolean allows(Operation operation, ResourceType type, String name) {
            return ask(operation, type, name);
        }

        @Override
        public boolean allowsForAny(Operation operation, ResourceType type) {
            return ask(operation, type, null);
        }

        private boolean ask(Operation operation, ResourceType type, @Nullable String name) {
            updateImage();
            if (size >= MAX_DECISIONS) forget();
            if (knownGeneration != generation) {
                relevant = rules.withRelevantGroups(image.accessControl().acls(), client);
                if (!decisionsByClient.containsKey(relevant)) size++;
                decisions = decisionsByClient.computeIfAbsent(relevant, _ -> new Decisions());
                knownGeneration = generation;
            }
            var question = new Question(operation, type, name);
            var known = decisions.byQuestion.get(question);
            if (known != null) return known;
            boolean isAllowed = decide(relevant, question);
            if (name == null || name.length() <= MAX_NAME_CHARS) {
                decisions.byQuestion.put(question, isAllowed);
                size++;
            }
            return isAllowed;
        }
    }

    private void updateImage() {
        var current = currentImage.get();
        if (!current.hasSameRights(image)) {
            forget();
            rules = policy.rulesIn(current.accessControl());
        }
        image = current;
    }

    private void forget() {
        decisionsByClient.values().forEach(Decisions::release);
        decisionsByClient.clear();
        size = 0;
        generation++;
    }

    private boolean decide(Client client, Question question) {
        return question.name == null
                ? rules.isAllowedForAny(image.accessControl().acls(), client, question.operation, question.type)
                : new EffectiveRights(rules, image, client)
                        .decide(question.operation, question.type, question.name)
                        .isAllowed();
    }
}
