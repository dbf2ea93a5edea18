package io.millrace.replica.context;

import io.millrace.metadata.command.ControllerCommand;
import io.millrace.metadata.command.ControllerResponse;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.net.Loop;
import io.millrace.rpc.BrokerClient;
import io.millrace.rpc.replication.DurableOffset;
import io.millrace.rpc.replication.FetchPosition;
import io.millrace.rpc.replication.FetchResult;
import io.millrace.rpc.replication.LeaderEndpoint;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/// The peers of a single node without a cluster: every controller command and fetch fails.
final class NoPeers implements Peers {

    private static final String REASON = "there are no other nodes";

    @Override
    public Promise<ControllerResponse> sendCommand(ControllerCommand command, Loop loop) {
        return Promise.completed(new ControllerResponse.Refused(Errors.NOT_CONTROLLER, REASON));
    }

    @Override
    public boolean mayAcknowledge(long index) {
        return true;
    }

    @Override
    public boolean isLost(int node) {
        return false;
    }

    @Override
    public BrokerClient brokerClient(int node, Loop loop, String purpose) {
        return BrokerClient.NO_PEERS;
    }

    @Override
    public LeaderEndpoint leaderEndpoint(int node, Loop loop, String purpose) {
        return new LeaderEndpoint() {
            @Override
            public Promise<FetchResult> fetch(
                    List<FetchPosition> changed, List<PartitionId> removed, int maxWaitMs, int maxBytes) {
                return Promise.completed(new FetchResult.SessionLost(REASON));
            }

            @Override
            public void sendDurableOffsets(List<DurableOffset> offsets) {}

            @Override
            public void close() {}
        };
    }
}
