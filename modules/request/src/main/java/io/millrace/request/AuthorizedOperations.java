package io.millrace.request;

import static io.millrace.model.access.Operation.ALTER;
import static io.millrace.model.access.Operation.ALTER_CONFIGS;
import static io.millrace.model.access.Operation.CLUSTER_ACTION;
import static io.millrace.model.access.Operation.CREATE;
import static io.millrace.model.access.Operation.DELETE;
import static io.millrace.model.access.Operation.DESCRIBE;
import static io.millrace.model.access.Operation.DESCRIBE_CONFIGS;
import static io.millrace.model.access.Operation.IDEMPOTENT_WRITE;
import static io.millrace.model.access.Operation.READ;
import static io.millrace.model.access.Operation.WRITE;

import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourceType;
import java.util.List;

/// The operations that a client may perform on a resource, as a bit field with one bit for each [Operation]
/// (KIP-430).
public final class AuthorizedOperations {

    /// The value if the client did not request them.
    public static final int NOT_REQUESTED = Integer.MIN_VALUE;

    private static final List<Operation> CLUSTER =
            List.of(CREATE, ALTER, DESCRIBE, CLUSTER_ACTION, DESCRIBE_CONFIGS, ALTER_CONFIGS, IDEMPOTENT_WRITE);

    private static final List<Operation> TOPIC =
            List.of(READ, WRITE, CREATE, DELETE, ALTER, DESCRIBE, DESCRIBE_CONFIGS, ALTER_CONFIGS);

    private static final List<Operation> GROUP = List.of(READ, DELETE, DESCRIBE, DESCRIBE_CONFIGS, ALTER_CONFIGS);

    private AuthorizedOperations() {}

    /// None if the client may not describe the cluster.
    public static int ofCluster(RequestContext context) {
        return context.access().allowsInCluster(DESCRIBE)
                ? bits(context, CLUSTER, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME)
                : 0;
    }

    public static int ofTopic(RequestContext context, String name) {
        return bits(context, TOPIC, ResourceType.TOPIC, name);
    }

    public static int ofGroup(RequestContext context, String name) {
        return bits(context, GROUP, ResourceType.GROUP, name);
    }

    private static int bits(RequestContext context, List<Operation> operations, ResourceType type, String name) {
        int bits = 0;
        for (var operation : operations)
            if (context.access().allows(operation, type, name)) bits |= 1 << operation.code();
        return bits;
    }
}
