package io.millrace.request;

import io.millrace.metadata.image.ClusterImage;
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
            Client client,
            Operation operation,
            ResourceType type,
            @Nullable String name) {}

    private final AccessRules rules;
    private final Supplier<ClusterImage> currentImage;
    private final Map<Question, Boolean> decisions = new HashMap<>();
    private ClusterImage image = ClusterImage.EMPTY;

    /// How often the permissions have changed.
    private long generation;

    public AccessDecisions(AccessRules rules, Supplier<ClusterImage> currentImage) {
        this.rules = rules;
        this.currentImage = currentImage;
    }

    /// What this client may do, at any time.
    Access of(Client client) {
        return new ClientAccess(client);
    }

    /// Asks with only the relevant groups, so that other groups cost neither time nor memory.
    private final class ClientAccess implements Access {

        private final Client client;
        private Client relevant;

        /// The [#generation] for which `relevant` was computed.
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
            if (knownGeneration != generation) {
                relevant = rules.withRelevantGroups(image.accessControl().acls(), client);
                knownGeneration = generation;
            }
            return isAllowed(new Question(relevant, operation, type, name));
        }
    }

    private void updateImage() {
        var current = currentImage.get();
        if (!current.hasSameRights(image)) {
            decisions.clear();
            generation++;
        }
        image = current;
    }

    private boolean isAllowed(Question question) {
        var known = decisions.get(question);
        if (known != null) return known;
        boolean isAllowed = decide(question);
        if (decisions.size() >= MAX_DECISIONS) decisions.clear();
        if (question.name == null || question.name.length() <= MAX_NAME_CHARS) decisions.put(question, isAllowed);
        return isAllowed;
    }

    private boolean decide(Question question) {
        return question.name == null
                ? rules.isAllowedForAny(
                        image.accessControl().acls(), question.client, question.operation, question.type)
                : new EffectiveRights(rules, image, question.client)
                        .decide(question.operation, question.type, question.name)
                        .isAllowed();
    }
}
