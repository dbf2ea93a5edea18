package io.millrace.replica;

import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.rpc.PeerApi;
import io.millrace.rpc.PeerHandler;
import io.millrace.rpc.RpcCaller;
import io.millrace.rpc.RpcChannel;
import io.millrace.rpc.RpcResult;
import io.millrace.rpc.replication.LeaderNotice.Answer;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import org.apache.kafka.common.Uuid;

/// Tells a former replica whether this node, as leader, has all records of a partition. A log without readers does
/// not notice that its files are gone or damaged, so being in sync does not show that.
///
/// For each partition, a request has the topic id, the index and the high watermark of the former replica. The
/// response has a byte for each [Answer]: `DIFFERS` if records are missing here.
public final class LeaderLogCheck implements PeerHandler {

    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /// A longer verification is answered with `LATER`, and goes on.
    private static final Duration MAX_WAIT = Duration.ofSeconds(1);

    private static final Duration KEEP_RESULT = Duration.ofMinutes(1);

    /// Further partitions are answered with `LATER`.
    private static final int MAX_RUNNING = 16;

    /// Each change of the replicas begins a leader epoch.
    private record Key(PartitionId id, int leaderEpoch) {}

    /// Shared by all loops; each promise belongs to the loop of its partition.
    private final Map<Key, Promise<Answer>> verifications = new ConcurrentHashMap<>();

    private final Semaphore running = new Semaphore(MAX_RUNNING);

    private final Shards shards;

    public LeaderLogCheck(Shards shards) {
        this.shards = shards;
    }

    /// Asks a leader. Without a response, all answers are `LATER`.
    static Promise<List<Answer>> ask(RpcChannel leader, SequencedMap<PartitionId, Long> partitions) {
        var body = ByteBuffer.allocate(partitions.size() * (3 * Long.BYTES + Integer.BYTES));
        partitions.forEach((id, committedEnd) -> body.putLong(id.topicId().getMostSignificantBits())
                .putLong(id.topicId().getLeastSignificantBits())
                .putInt(id.index())
                .putLong(committedEnd));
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
            long committedEnd = body.getLong();
            answers.add(shards.call(
                    shards.owner(id.topicId(), id.index()),
                    current,
                    owner -> check(owner, id, committedEnd),
                    () -> Answer.LATER));
        }
        return Promise.allOf(answers).map(Answer::encode);
    }

    private Promise<Answer> check(Shard shard, PartitionId id, long committedEnd) {
        var replica = shard.replica(id.topicId(), id.index());
        if (replica == null || !replica.isLeader()) return Promise.completed(Answer.LATER);
        if (replica.logEndOffset() < committedEnd) return Promise.completed(Answer.DIFFERS);
        if (replica.logStartOffset() == replica.logEndOffset()) return Promise.completed(Answer.AGREED);
        var key = new Key(id, replica.state().leaderEpoch());
        var known = verifications.get(key);
        var answer = new Promise<Answer>();
        var timeout = shard.loop().schedule(MAX_WAIT.toNanos(), () -> answer.complete(Answer.LATER));
        (known == null ? verify(shard, key) : known).thenAccept(result -> {
            timeout.cancel();
            if (!answer.isDone()) answer.complete(result);
        });
        return answer;
    }

    private Promise<Answer> verify(Shard shard, Key key) {
        if (!running.tryAcquire()) return Promise.completed(Answer.LATER);
        var result = shard.find(key.id().topicId(), key.id().index())
                .flatMap(found -> found instanceof Shard.LookupResult.Local(var partition)
                        ? LogVerification.run(partition, shard.replication())
                        : Promise.completed(Answer.LATER));
        verifications.put(key, result);
        result.thenAccept(answer -> {
            running.release();
            shard.loop().schedule(answer == Answer.LATER ? 0 : KEEP_RESULT.toNanos(), () -> verifications.remove(key));
        });
        return result;
    }
}
