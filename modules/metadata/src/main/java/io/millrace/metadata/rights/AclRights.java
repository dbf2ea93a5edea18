package io.millrace.metadata.rights;

import io.millrace.model.access.AccessDecision;
import io.millrace.model.access.AccessRules;
import io.millrace.model.access.AclSet;
import io.millrace.model.access.Client;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourceType;

/// What the ACLs alone allow one client.
record AclRights(AccessRules rules, AclSet acls, Client client) {

    AccessDecision decide(Operation operation, ResourceType type, String name) {
        return rules.decide(acls, client, operation, type, name);
    }

    boolean allows(Operation operation, ResourceType type, String name) {
        return decide(operation, type, name).isAllowed();
    }

    /// Those of another client.
    AclRights of(Client other) {
        return new AclRights(rules, acls, other);
    }
}
