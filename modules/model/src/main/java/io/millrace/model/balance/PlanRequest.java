package io.millrace.model.balance;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/// What the controller plans moves for. It changes nothing.
public sealed interface PlanRequest {

    /// To balance the cluster.
    record Balance() implements PlanRequest {}

    /// To empty a node, before anybody decides to do that.
    ///
    /// @param movesTo [#ANY_NODE], [#ANY_NODE_OR_NONE], or the id of the node that gets all its replicas
    record EmptyNode(int node, String movesTo) implements PlanRequest {

        /// The controller chooses a node for each replica. Also a value of `replicas.move.to`.
        public static final String ANY_NODE = "any";

        /// The same, and where all other nodes have a copy already, the partition gets one copy less. Also a value of
        /// `replicas.move.to`.
        public static final String ANY_NODE_OR_NONE = "any-or-none";
    }

    /// The request as text, for other nodes and the command line. Empty for [Balance], as in release 0.1.
    default byte[] encode() {
        return switch (this) {
            case Balance() -> new byte[0];
            case EmptyNode(int node, var movesTo) ->
                ("empty\t" + node + "\t" + movesTo).getBytes(StandardCharsets.UTF_8);
        };
    }

    /// @throws IllegalArgumentException when the text is not a request, or is one of a newer release
    static PlanRequest decode(ByteBuffer bytes) {
        if (!bytes.hasRemaining()) return new Balance();
        if (bytes.remaining() > 100) throw new IllegalArgumentException("too long for a request for a plan");
        var columns = StandardCharsets.UTF_8.decode(bytes).toString().split("\t", -1);
        if (columns.length != 3 || !columns[0].equals("empty"))
            throw new IllegalArgumentException("not a request for a plan: " + String.join(" ", columns));
        if (!columns[2].matches("any|any-or-none|\\d{1,9}"))
            throw new IllegalArgumentException(
                    "replicas move to any, any-or-none, or the id of a node, not to " + columns[2]);
        return new EmptyNode(Integer.parseInt(columns[1]), columns[2]);
    }
}
