package io.millrace.node.keys;

import io.millrace.config.HostPort;
import io.millrace.metadata.layout.FieldReader;
import io.millrace.metadata.layout.FieldWriter;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.SortedMap;
import org.apache.kafka.common.Uuid;

/// Which tokens a node has, and what depends on them. It has no secret.
///
/// @param current      the id of the token that the node uses
/// @param next         the id of the next token that the node has saved; zero if it has none
/// @param announced    the id of the next token in the node's metadata; zero if there is none
/// @param nodes        all nodes of the cluster, with their addresses for other nodes
/// @param removedRecipients the nodes that may have been sent the newest token, and were removed since
/// @param hasAuthority whether the node has ever had a certificate from the cluster's own authority
record TokenReport(
        Uuid current,
        Uuid next,
        Uuid announced,
        SortedMap<Integer, HostPort> nodes,
        List<Integer> removedRecipients,
        boolean hasAuthority,
        AdminPassword adminPassword,
        Dependents dependents) {

    /// What the node's `admin.properties` has. Reports store the positions.
    enum AdminPassword {
        /// The node has no such file.
        ABSENT,
        /// The password with which the administrator logs in.
        VALID,
        /// A password that was changed since.
        CHANGED
    }

    /// What the cluster has that a replacement concerns.
    ///
    /// @param delegationTokens how many will end
    /// @param links            those with a login
    /// @param secretSettings   the names of the secret settings in the metadata
    record Dependents(
            boolean hasAdmin,
            int delegationTokens,
            List<String> links,
            List<String> secretSettings,
            boolean hasBackups) {}

    /// Whether the node has the token with this id.
    boolean has(Uuid id) {
        return current.equals(id) || next.equals(id);
    }

    ByteBuffer encode() {
        var out = new FieldWriter();
        out.uuid(current);
        out.uuid(next);
        out.uuid(announced);
        out.map(nodes, id -> out.number(id), address -> out.text(address.toString()));
        out.list(removedRecipients, id -> out.number(id));
        out.flag(hasAuthority);
        out.choice(adminPassword, List.of(AdminPassword.values()));
        out.flag(dependents.hasAdmin());
        out.number(dependents.delegationTokens());
        out.list(dependents.links(), out::text);
        out.list(dependents.secretSettings(), out::text);
        out.flag(dependents.hasBackups());
        return ByteBuffer.wrap(out.toBytes());
    }

    static TokenReport decode(ByteBuffer bytes) {
        var in = new FieldReader(bytes);
        return new TokenReport(
                in.uuid(),
                in.uuid(),
                in.uuid(),
                in.map(in::number, () -> HostPort.parse(in.text())),
                in.list(in::number),
                in.flag(),
                in.choice(List.of(AdminPassword.values())),
                new Dependents(in.flag(), in.number(), in.list(in::text), in.list(in::text), in.flag()));
    }
}
