package io.millrace.cli.topic;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.NodeRequest;
import io.millrace.wire.PartitionRecoveryField;
import java.util.Collection;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ElectLeadersResponseData.PartitionResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ElectLeadersResponse;

/// Asks the controller to recover partitions that have no leader: the largest replica that is up leads, and a
/// partition without such a replica starts over on other nodes.
final class PartitionRecovery {

    private static final int TIMEOUT_MS = 30_000;
    private static final int MAX_RESPONSE_BYTES = 64 << 20;

    private PartitionRecovery() {}

    /// A partition that has a leader by now is no failure: the response to an earlier attempt may have been lost.
    static void run(Admin admin, Collection<TopicPartition> partitions) throws Exception {
        var node = AdminCommand.await(admin.describeCluster().controller());
        if (node == null) throw new CommandException(ExitCode.FAILED, "no node is up", "see: millrace node list");
        var request = PartitionRecoveryField.newRequest(partitions, TIMEOUT_MS);
        var response =
                ((ElectLeadersResponse) NodeRequest.send(admin, node, request, TIMEOUT_MS, MAX_RESPONSE_BYTES)).data();
        var code = Errors.forCode(response.errorCode());
        if (code == Errors.UNSUPPORTED_VERSION) throw olderRelease("the controller");
        code.maybeThrow();
        for (var topic : response.replicaElectionResults())
            for (var result : topic.partitionResult()) check(result, node);
    }

    private static void check(PartitionResult result, Node node) throws CommandException {
        var code = Errors.forCode(result.errorCode());
        if (code == Errors.NONE || code == Errors.ELECTION_NOT_NEEDED) return;
        // only a node that ignores the field refuses with Kafka's message
        if (code == Errors.ELIGIBLE_LEADERS_NOT_AVAILABLE && code.message().equals(result.errorMessage()))
            throw olderRelease("node " + node.id());
        throw code.exception(result.errorMessage());
    }

    private static CommandException olderRelease(String who) {
        return new CommandException(
                ExitCode.FAILED,
                who + " runs a release that cannot recover this",
                "restart the nodes that are up with the release of this command, then try again");
    }
}
