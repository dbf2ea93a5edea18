package io.millrace.metadata.image;

import io.millrace.metadata.layout.FieldReader;
import io.millrace.metadata.layout.FieldWriter;
import io.millrace.metadata.layout.UnreadableRecordException;
import io.millrace.model.NodeRoles;
import io.millrace.model.PartitionId;
import io.millrace.model.Split;
import io.millrace.model.filter.HeaderFilter;
import java.util.List;
import java.util.TreeMap;

/// Encodes and decodes values that are part of metadata records, controller commands and responses.
///
/// The layout of a value never changes. A new field needs a new method, and a new version of every record, command
/// or response that contains the value.
public final class ValueCodecs {

    /// Encoded by position; append new values at the end.
    private static final List<NodeState> NODE_STATES = List.of(NodeState.FENCED, NodeState.ACTIVE, NodeState.RESIGNED);

    private static final List<NodeRoles> NODE_ROLES =
            List.of(NodeRoles.COMBINED, NodeRoles.BROKER, NodeRoles.CONTROLLER);

    private ValueCodecs() {}

    public static void write(Endpoint endpoint, FieldWriter out) {
        out.text(endpoint.listener());
        out.text(endpoint.host());
        out.number(endpoint.port());
        out.text(endpoint.protocol());
    }

    public static Endpoint endpoint(FieldReader in) {
        return new Endpoint(in.text(), in.text(), in.number(), in.text());
    }

    public static void write(Node node, FieldWriter out) {
        out.number(node.id());
        out.uuid(node.incarnation());
        out.uuid(node.directoryId());
        out.text(node.rack());
        out.list(node.endpoints(), endpoint -> write(endpoint, out));
        out.choice(node.state(), NODE_STATES);
    }

    public static void write(NodeRoles roles, FieldWriter out) {
        out.choice(roles, NODE_ROLES);
    }

    public static NodeRoles roles(FieldReader in) {
        return in.choice(NODE_ROLES);
    }

    static void write(Demotion demotion, FieldWriter out) {
        out.text(demotion.evidence());
        out.number(demotion.count());
        out.number(demotion.changedMs());
    }

    static Demotion demotion(FieldReader in) {
        return new Demotion(in.text(), in.number(), in.longNumber());
    }

    static Node node(FieldReader in) {
        return new Node(
                in.number(), in.uuid(), in.uuid(), in.text(), in.list(() -> endpoint(in)), in.choice(NODE_STATES));
    }

    /// Only for a partition whose replicas are not being reassigned.
    public static void write(PartitionState state, FieldWriter out) {
        ids(state.replicas(), out);
        ids(state.inSync(), out);
        ids(state.eligibleLeaders(), out);
        out.number(state.leader());
        out.number(state.leaderEpoch());
        out.number(state.partitionEpoch());
    }

    public static PartitionState state(FieldReader in) {
        return new PartitionState(ids(in), ids(in), ids(in), in.number(), in.number(), in.number());
    }

    /// With the reassignment, which [#write(PartitionState, FieldWriter)] leaves out.
    public static void writeWithMove(PartitionState state, FieldWriter out) {
        write(state, out);
        ids(state.move().original(), out);
        ids(state.move().removing(), out);
    }

    public static PartitionState stateWithMove(FieldReader in) {
        return new PartitionState(
                ids(in), ids(in), ids(in), in.number(), in.number(), in.number(), new ReplicaMove(ids(in), ids(in)));
    }

    static void write(Verification verification, FieldWriter out) {
        ids(verification.unverified(), out);
        ids(verification.uncompared(), out);
        out.number(verification.uncleanEpoch());
    }

    static Verification verification(FieldReader in) {
        return new Verification(ids(in), ids(in), in.number());
    }

    static void write(TopicView view, FieldWriter out) {
        out.uuid(view.id());
        out.text(view.name());
        out.uuid(view.source());
        out.text(view.filter().text());
    }

    static TopicView view(FieldReader in) {
        var id = in.uuid();
        var name = in.text();
        var source = in.uuid();
        return switch (HeaderFilter.parse(in.text())) {
            case HeaderFilter.Result.Valid(var filter) -> new TopicView(name, id, source, filter);
            case HeaderFilter.Result.Invalid(var message) ->
                throw new UnreadableRecordException("the filter of view " + name + " is invalid: " + message);
        };
    }

    public static void write(PartitionId partition, FieldWriter out) {
        out.uuid(partition.topicId());
        out.count(partition.index());
    }

    public static PartitionId partitionId(FieldReader in) {
        return new PartitionId(in.uuid(), in.unsignedNumber());
    }

    public static void write(TopicPartitionRef partition, FieldWriter out) {
        out.text(partition.topic());
        out.number(partition.partition());
    }

    public static TopicPartitionRef partition(FieldReader in) {
        return new TopicPartitionRef(in.text(), in.number());
    }

    public static void ids(List<Integer> ids, FieldWriter out) {
        out.count(ids.size());
        for (int i = 0; i < ids.size(); i++) out.number(ids.get(i));
    }

    public static List<Integer> ids(FieldReader in) {
        return in.list(in::number);
    }

    public static void write(ConfigResource resource, FieldWriter out) {
        out.unsignedByte(resource.kind().code());
        out.text(resource.name());
    }

    public static ConfigResource resource(FieldReader in) {
        int code = in.unsignedByte();
        try {
            return new ConfigResource(ConfigResource.Kind.of(code), in.text());
        } catch (IllegalArgumentException e) {
            throw new UnreadableRecordException("unknown config resource type: " + code, e);
        }
    }

    public static void write(ScramUser user, FieldWriter out) {
        out.text(user.name());
        out.text(user.mechanism());
    }

    public static ScramUser scramUser(FieldReader in) {
        return new ScramUser(in.text(), in.keyword());
    }

    public static void write(ScramCredential credential, FieldWriter out) {
        out.text(credential.salt());
        out.text(credential.storedKey());
        out.text(credential.serverKey());
        out.number(credential.iterations());
    }

    public static ScramCredential scramCredential(FieldReader in) {
        return new ScramCredential(in.text(), in.text(), in.text(), in.number());
    }

    public static void write(DelegationToken token, FieldWriter out) {
        out.uuid(token.id());
        out.text(token.owner());
        out.text(token.requester());
        out.list(token.renewers(), out::text);
        out.number(token.times().createdMs());
        out.number(token.times().expiryMs());
        out.number(token.times().maxExpiryMs());
    }

    public static DelegationToken delegationToken(FieldReader in) {
        return new DelegationToken(
                in.uuid(),
                in.text(),
                in.text(),
                in.list(in::text),
                new DelegationToken.Times(in.longNumber(), in.longNumber(), in.longNumber()));
    }

    public static void write(QuotaEntity entity, FieldWriter out) {
        out.list(entity.parts().entrySet(), part -> {
            out.text(part.getKey());
            out.text(part.getValue());
        });
    }

    public static QuotaEntity quotaEntity(FieldReader in) {
        var parts = new TreeMap<String, String>();
        int count = in.count();
        for (int i = 0; i < count; i++) parts.put(in.keyword(), in.text());
        return new QuotaEntity(parts);
    }

    public static Split split(FieldReader in) {
        try {
            return Split.read(in.bytes());
        } catch (IllegalArgumentException e) {
            throw new UnreadableRecordException(String.valueOf(e.getMessage()));
        }
    }
}
