package io.millrace.request;

import io.millrace.model.access.AccessRules;
import io.millrace.model.access.AclSet;
import io.millrace.model.access.Client;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourceType;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// What the clients of one event loop may do, by the ACLs. Decisions are remembered until the ACLs change, so that
/// many ACLs do not slow down every request. Connections of the same user and address share them.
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
    private final Supplier<AclSet> currentAcls;
    private final Map<Question, Boolean> decisions = new HashMap<>();
    private AclSet acls = AclSet.EMPTY;

    public AccessDecisions(AccessRules rules, Supplier<AclSet> currentAcls) {
        this.rules = rules;
        this.currentAcls = currentAcls;
    }

    /// What this client may do, at any time.
    Access of(Client client) {
        return new Access() {

            @Override
            public boolean allows(Operation operation, ResourceType type, String name) {
                return isAllowed(new Question(client, operation, type, name));
            }

            @Override
            public boolean allowsForAny(Operation operation, ResourceType type) {
                return isAllowed(new Question(client, operation, type, null));
            }
        };
    }

    @SuppressWarnings("ReferenceEquality") // images share the set until an ACL changes
    private boolean isAllowed(Question question) {
        var current = currentAcls.get();
        if (current != acls) {
            acls = current;
            decisions.clear();
        }
        var known = decisions.get(question);
        if (known != null) return known;
        boolean isAllowed = decide(question);
        if (decisions.size() >= MAX_DECISIONS) decisions.clear();
        if (question.name == null || question.name.length() <= MAX_NAME_CHARS) decisions.put(question, isAllowed);
        return isAllowed;
    }

    private boolean decide(Question question) {
        return question.name == null
                ? rules.isAllowedForAny(acls, question.client, question.operation, question.type)
                : rules.decide(acls, question.client, question.operation, question.type, question.name)
                        .isAllowed();
    }
}
