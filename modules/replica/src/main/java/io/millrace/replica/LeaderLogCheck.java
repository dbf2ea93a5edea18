package io.millrace.replica;

import io.millrace.log.Log;
import io.millrace.log.directory.LogDirectories;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.rpc.LeaderNotice.Answer;
import io.millrace.rpc.PeerApi;
import io.millrace.rpc.PeerHandler;
import io.millrace.rpc.RpcCaller;
import io.millrace.rpc.RpcChannel;
import io.millrace.rpc.RpcResult;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import org.apache.kafka.common.Uuid;

/// Tells a former replica whether this node, as leader, has the records of a partition. A log without traffic does not
/// notice that its files are gone, so being in sync does not show that.
///
/// A request has a topic id and an index for each partition, and the response a byte for each [Answer]: `DIFFERS` if
/// records are missing here.
public final class LeaderLogCheck implements PeerHandler {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final Shards shards;
    private final LogDirectories directories;

    public LeaderLogCheck(Shards shards, ShardContext context) {
        this.shards = shards;
        this.directories = context.logDirectories();
    }

    /// Asks a leader. Without a response, all answers are `LATER`.
    static Promise<List<Answer>> ask(RpcChannel leader, List<PartitionId> partitions) {
        var body = ByteBuffer.allocate(partitions.size() * (2 * Long.BYTES + Integer.BYTES));
        for (var id : partitions)
            body.putLong(id.topicId().getMostSignificantBits())
                    .putLong(id.topicId().getLeastSignificantBits())
                    .putInt(id.index());
        return leader.send(PeerApi.CHECK_LOGS, body.flip(), TIMEOUT)
                .map(result -> result instanceof RpcResult.Response response
                        ? Answer.decode(response.body())
                        : Collections.nCopies(partitions.size(), Answer.LATER));
    }

    @Override
    public Promise<ByteBuffer> handle(RpcCaller caller, ByteBuffer body) {
        var current = shards.ofLoop(caller.connection().loop());
        var answers = new ArrayList<Promise<Answer>>();
        while (body.hasRemaining()) {
            var id = new PartitionId(new Uuid(body.getLong(), body.getLong()), body.getInt());
            answers.add(shards.call(
                    shards.owner(id.topicId(), id.index()), current, owner -> check(owner, id), () -> Answer.LATER));
        }
        return Promise.allOf(answers).map(Answer::encode);
    }

    /// Opening a dormant log compares its files with the checkpoints.
    private Promise<Answer> check(Shard shard, PartitionId id) {
        if (shard.replica(id.topicId(), id.index()) instanceof DormantReplica dormant
                && dormant.isLeader()
                && dormant.sizeBytes() == 0) return Promise.completed(Answer.AGREED);
        var answer = new Promise<Answer>();
        shard.find(id.topicId(), id.index()).thenAccept(found -> {
            if (!(found instanceof Shard.LookupResult.Local(var partition)) || !partition.isLeader())
                answer.complete(Answer.LATER);
            else if (partition.hasCorruptRecords()) answer.complete(Answer.DIFFERS);
            else checkDirectory(shard, partition.log(), answer);
        });
        return answer;
    }

    private void checkDirectory(Shard shard, Log log, Promise<Answer> answer) {
        var directory = directories.of(log);
        try {
            directory.runOnFileThread(() -> {
                boolean exists = directory.disk().exists(log.dir());
                Shards.execute(shard, () -> answer.complete(exists ? Answer.AGREED : Answer.DIFFERS));
            });
        } catch (RejectedExecutionException _) {
            answer.complete(Answer.LATER);
        }
    }
}
