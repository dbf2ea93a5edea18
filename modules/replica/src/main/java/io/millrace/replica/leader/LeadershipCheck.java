package io.millrace.replica.leader;

import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.command.ReplicaCommand.AlterIsr;
import io.millrace.metadata.command.ReplicaCommand.IsrChange;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.net.Loop;
import io.millrace.replica.context.ShardContext;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// Asks the controller whether this node still leads a partition.
///
/// A leader does not know at once that it was replaced. Its acknowledgements are safe meanwhile, because they
/// need the followers. But it must not tell a client that a request is wrong: the request may follow others that
/// only the new leader has. Belongs to the loop of the first shard, which asks for the whole node.
public final class LeadershipCheck {

    /// Time between a response of the controller and the next request. Each request is an entry of the metadata
    /// log, and faulty clients must not fill that.
    private static final long MIN_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);

    /// Never the current epoch, so that the controller changes nothing, and returns the state of the partition.
    private static final int NO_EPOCH = -1;

    private record Question(PartitionId partition, int leaderEpoch, Promise<Boolean> answer) {}

    private final ShardContext context;
    private final Loop loop;

    /// At most one for each request that is being processed.
    private List<Question> questions = new ArrayList<>();

    private boolean isScheduled;

    public LeadershipCheck(ShardContext context, Loop loop) {
        this.context = context;
        this.loop = loop;
    }

    /// Whether this node certainly still leads a partition in this epoch, at some time after this call. False
    /// also if the controller cannot be reached.
    public Promise<Boolean> isStillLeader(PartitionId partition, int leaderEpoch) {
        var answer = new Promise<Boolean>();
        questions.add(new Question(partition, leaderEpoch, answer));
        if (!isScheduled) loop.atIterationEnd(this::ask);
        isScheduled = true;
        return answer;
    }

    private void ask() {
        var asked = questions;
        questions = new ArrayList<>();
        var unchanged = asked.stream()
                .map(Question::partition)
                .distinct()
                .map(partition -> new IsrChange(partition, NO_EPOCH, NO_EPOCH, List.of()))
                .toList();
        context.peers()
                .sendCommand(new AlterIsr(context.nodeId(), unchanged), loop)
                .thenAccept(response -> {
                    for (var question : asked) question.answer().complete(isStillLeader(question, response));
                    loop.schedule(MIN_INTERVAL_NS, this::askNext);
                });
    }

    private void askNext() {
        isScheduled = !questions.isEmpty();
        if (isScheduled) ask();
    }

    private boolean isStillLeader(Question question, ControllerResponse response) {
        if (!(response instanceof ControllerResponse.IsrAltered(var partitions))) return false;
        for (var partition : partitions) {
            var state = partition.state();
            if (partition.partition().equals(question.partition()) && state != null)
                return state.leader() == context.nodeId() && state.leaderEpoch() == question.leaderEpoch();
        }
        return false;
    }
}
