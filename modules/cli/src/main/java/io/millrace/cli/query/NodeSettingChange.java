package io.millrace.cli.query;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.NodeRequest;
import io.millrace.cli.query.NodeQueries.RegisteredNode;
import io.millrace.client.cluster.NodeState;
import io.millrace.config.ConfigKey;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.IncrementalAlterConfigsRequest;
import org.apache.kafka.common.requests.IncrementalAlterConfigsResponse;

/// Changes the settings of a node, also of one that is down.
///
/// Kafka's Admin client sends the settings of a node to that node. Another one changes them if it is down.
public final class NodeSettingChange {

    private static final int MAX_RESPONSE_BYTES = 1 << 20;
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private NodeSettingChange() {}

    /// @param value empty to remove the setting
    public static void set(Admin admin, RegisteredNode node, ConfigKey<?> key, String value) throws Exception {
        var name = key.name();
        if (node.state() != NodeState.FENCED) {
            var resource = NodeQueries.configResource(node.id());
            if (value.isEmpty()) ConfigTarget.alter(admin, resource, Map.of(), List.of(name));
            else ConfigTarget.alter(admin, resource, Map.of(name, value), List.of());
            return;
        }
        var live = AdminCommand.await(admin.describeCluster().nodes()).stream().findFirst();
        if (live.isEmpty()) throw new CommandException(ExitCode.FAILED, "no node is up", "see: millrace node list");
        var operation = value.isEmpty() ? AlterConfigOp.OpType.DELETE : AlterConfigOp.OpType.SET;
        Collection<AlterConfigOp> changes = List.of(new AlterConfigOp(new ConfigEntry(name, value), operation));
        var request = new IncrementalAlterConfigsRequest.Builder(
                        Map.of(NodeQueries.configResource(node.id()), changes), false)
                .build();
        var response = (IncrementalAlterConfigsResponse)
                NodeRequest.send(admin, live.get(), request, Math.toIntExact(TIMEOUT.toMillis()), MAX_RESPONSE_BYTES);
        var result = response.data().responses().getFirst();
        var code = Errors.forCode(result.errorCode());
        if (code != Errors.NONE) throw code.exception(result.errorMessage());
    }
}
