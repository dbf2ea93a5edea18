package io.millrace.client.operation;

import io.millrace.metadata.layout.FieldReader;
import io.millrace.metadata.layout.FieldWriter;
import io.millrace.metadata.rights.AccessPolicy.Authorizer;
import io.millrace.model.metrics.DecodedSize;
import io.millrace.wire.PrivateTag;
import io.millrace.wire.operation.PrivateOperation;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/// Asks a node whether it limits its clients, and what it would refuse if it did. The question is whether the answer
/// is to have clients. Only a node without access control names any, and there everybody may see all clients.
public final class AccessStateOperation
        extends PrivateOperation<
                Boolean, AccessStateOperation.State, DescribeClusterRequestData, DescribeClusterResponseData> {

    public static final AccessStateOperation ACCESS_STATE = new AccessStateOperation();

    /// @param authorizer    what the settings of the node say
    /// @param isEnforced    whether the node limits its clients now
    /// @param isRecorded    whether the metadata says that the cluster has access control
    /// @param admitsSender  whether the sender may change ACLs once access control is on
    /// @param opensWithoutAcl whether everybody may use a resource that has no ACL
    /// @param clients       the connected clients that would be refused something
    /// @param hasAllClients false if the node has more clients than it can record or report
    public record State(
            Authorizer authorizer,
            boolean isEnforced,
            boolean isRecorded,
            LoginKinds logins,
            boolean admitsSender,
            boolean opensWithoutAcl,
            List<RefusedClient> clients,
            boolean hasAllClients) {}

    /// @param exist              whether clients of the cluster can log in
    /// @param areOnlyStoredUsers whether all clients log in, and only with the passwords that the cluster stores
    /// @param haveGroups         whether the node reads the groups of users from their tokens
    public record LoginKinds(boolean exist, boolean areOnlyStoredUsers, boolean haveGroups) {}

    /// @param missing the permissions that it lacks, such as `write topic bills`; empty if its user has none at all,
    ///                and the client has not shown which it needs
    public record RefusedClient(String principal, String clientId, String address, List<String> missing) {}

    private AccessStateOperation() {
        super(ApiKeys.DESCRIBE_CLUSTER, PrivateTag.ACCESS_STATE);
    }

    @Override
    public DescribeClusterRequestData request(Boolean withClients) {
        return tag().add(new byte[] {(byte) (withClients ? 1 : 0)}, new DescribeClusterRequestData());
    }

    @Override
    public Boolean readRequest(DescribeClusterRequestData request, DecodedSize size) {
        return contents(request).get() != 0;
    }

    @Override
    public DescribeClusterResponseData response(DescribeClusterRequestData request, State state) {
        var out = new FieldWriter();
        out.choice(state.authorizer(), List.of(Authorizer.values()));
        out.flag(state.isEnforced());
        out.flag(state.isRecorded());
        out.flag(state.logins().exist());
        out.flag(state.logins().areOnlyStoredUsers());
        out.flag(state.logins().haveGroups());
        out.flag(state.admitsSender());
        out.flag(state.opensWithoutAcl());
        out.list(state.clients(), client -> {
            out.text(client.principal());
            out.text(client.clientId());
            out.text(client.address());
            out.list(client.missing(), out::text);
        });
        out.flag(state.hasAllClients());
        return tag().add(out.toBytes(), new DescribeClusterResponseData());
    }

    @Override
    public Optional<State> readResponse(DescribeClusterResponseData response) {
        return tag().find(response)
                .map(FieldReader::new)
                .map(in -> new State(
                        in.choice(List.of(Authorizer.values())),
                        in.flag(),
                        in.flag(),
                        new LoginKinds(in.flag(), in.flag(), in.flag()),
                        in.flag(),
                        in.flag(),
                        in.list(() -> new RefusedClient(in.text(), in.text(), in.text(), in.list(in::text))),
                        in.flag()));
    }

    @Override
    public DescribeClusterResponseData refusal(DescribeClusterRequestData request, Errors code, String reason) {
        return new DescribeClusterResponseData().setErrorCode(code.code()).setErrorMessage(reason);
    }
}
