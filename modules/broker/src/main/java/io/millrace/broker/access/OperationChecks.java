package io.millrace.broker.access;

import io.millrace.broker.admin.OwnerRights;
import io.millrace.broker.operation.Decision;
import io.millrace.client.operation.OwnerChangeOperation;
import io.millrace.link.query.LinkQuery;
import io.millrace.model.access.Operation;
import io.millrace.model.delay.DelayedQuery;
import io.millrace.model.link.LinkRequest;
import io.millrace.model.storage.StorageQuery;
import io.millrace.request.ConnectionState;
import io.millrace.request.RequestContext;
import io.millrace.wire.operation.DelayedRecordsOperation;
import io.millrace.wire.operation.OtherReadersOperation;
import org.apache.kafka.common.protocol.Errors;

/// The checks of the private operations whose permission depends on what is asked for. The check of the carrier
/// has passed before.
public final class OperationChecks {

    private OperationChecks() {}

    /// Whatever changes a link, or makes the node connect to another cluster, needs permission to alter the
    /// cluster.
    public static Decision link(RequestContext context, LinkRequest request) {
        return request instanceof LinkRequest.Describe
                ? Decision.ALLOWED
                : requireAlter(context, "only administrators manage links: this needs permission to alter the cluster");
    }

    /// The user of a link asks the source; the other queries pass between the nodes of one cluster.
    public static Decision linkQuery(RequestContext context, LinkQuery query) {
        return switch (query) {
            case LinkQuery.OfSource _ -> Decision.ALLOWED;
            case LinkQuery.SetExports _ ->
                requireAlter(
                        context,
                        "to fence topics and to keep consumed records, the link's user needs permission to alter the"
                                + " cluster at the source");
            case LinkQuery.OfReplicas _, LinkQuery.OfFindings _ -> requireNode(context, "only nodes may ask that");
        };
    }

    /// A verification changes nothing, but needs permission to alter the cluster: the store charges for its
    /// requests.
    public static Decision storage(RequestContext context, StorageQuery query) {
        return switch (query) {
            case StorageQuery.Status _, StorageQuery.ListBackups _ -> Decision.ALLOWED;
            case StorageQuery.Verify _ -> requireAlterFor(context, "verifying the object store");
            case StorageQuery.Discard _ -> requireAlterFor(context, "discarding objects");
            case StorageQuery.Erase erase -> erase(context, erase);
            case StorageQuery.Flush _, StorageQuery.Upload _ -> requireAlterFor(context, "flushing");
            case StorageQuery.RestoreTopic restore -> restore(context, restore);
        };
    }

    /// An erasure takes away the undo of a deletion, so a user that may only delete the topic must not do it.
    private static Decision erase(RequestContext context, StorageQuery.Erase erase) {
        if (requireAlterFor(context, "erasing a topic") instanceof Decision.Refused refused) return refused;
        var access = context.access();
        return Decision.refusedUnless(
                access.allowsInCluster(Operation.DELETE) || access.allowsForTopic(Operation.DELETE, erase.topic()),
                Errors.CLUSTER_AUTHORIZATION_FAILED,
                "erasing %s needs the permission to delete it".formatted(erase.topic()));
    }

    /// A restore reveals the old records of one topic in another topic.
    private static Decision restore(RequestContext context, StorageQuery.RestoreTopic restore) {
        if (requireAlterFor(context, "restoring a topic") instanceof Decision.Refused refused) return refused;
        var access = context.access();
        boolean mayCreate =
                access.allowsInCluster(Operation.CREATE) || access.allowsForTopic(Operation.CREATE, restore.newName());
        return Decision.refusedUnless(
                mayCreate && access.allowsForTopic(Operation.READ, restore.topic()),
                Errors.CLUSTER_AUTHORIZATION_FAILED,
                "this restore needs the permissions to read %s and to create %s"
                        .formatted(restore.topic(), restore.newName()));
    }

    /// The carrier has required permission to describe the topic. A list shows records, so it needs permission to
    /// read.
    public static Decision delayedQuery(RequestContext context, DelayedRecordsOperation.Question question) {
        boolean isAllowed = switch (question.query()) {
            case DelayedQuery.Page _ -> context.access().allowsForTopic(Operation.READ, question.topic());
            // a user who may cancel the records of a key may also count them
            case DelayedQuery.Match _ -> context.access().allowsForTopic(Operation.WRITE, question.topic());
            case DelayedQuery.Count _, DelayedQuery.Purge _ -> true;
        };
        var code = Errors.TOPIC_AUTHORIZATION_FAILED;
        return Decision.refusedUnless(isAllowed, code, code.message());
    }

    /// The carrier has required permission to delete from the topic. The purge of a single log is a step that a
    /// node takes after `SafeDeletions` has run for the whole topic, so a client must not ask for that step
    /// directly.
    public static Decision delayedPurge(RequestContext context, DelayedRecordsOperation.Question question) {
        return question.log() == DelayedRecordsOperation.ALL_LOGS
                ? Decision.ALLOWED
                : requireNode(context, "only nodes may purge a single log of delayed records");
    }

    /// The sender must be allowed to describe the topic and the queue.
    public static Decision otherReaders(RequestContext context, OtherReadersOperation.Question question) {
        var access = context.access();
        return Decision.ignoredUnless(access.allowsForTopic(Operation.DESCRIBE, question.topic())
                && (question.queue().isEmpty() || access.allowsForGroup(Operation.DESCRIBE, question.queue())));
    }

    /// Whoever may alter an object may set its owner.
    public static Decision ownerChange(RequestContext context, OwnerChangeOperation.Changes changes) {
        for (var change : changes.all()) {
            var rights = OwnerRights.of(change.object());
            if (context.access().allows(rights.alter(), rights.type(), rights.name())) continue;
            var missing = context.missingRight(rights.alter(), rights.type(), rights.name());
            return new Decision.Refused(rights.refusal(), missing.message());
        }
        return Decision.ALLOWED;
    }

    private static Decision requireAlterFor(RequestContext context, String action) {
        return requireAlter(context, action + " needs permission to alter the cluster");
    }

    private static Decision requireAlter(RequestContext context, String reason) {
        return Decision.refusedUnless(
                context.access().allowsInCluster(Operation.ALTER), Errors.CLUSTER_AUTHORIZATION_FAILED, reason);
    }

    private static Decision requireNode(RequestContext context, String reason) {
        return Decision.refusedUnless(
                ConnectionState.isNode(context.connection()), Errors.CLUSTER_AUTHORIZATION_FAILED, reason);
    }
}
