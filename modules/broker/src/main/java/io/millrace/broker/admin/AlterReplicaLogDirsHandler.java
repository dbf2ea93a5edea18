package io.millrace.broker.admin;

import io.millrace.model.Promise;
import io.millrace.replica.Shard;
import io.millrace.replica.Shards;
import io.millrace.request.ApiHandler;
import io.millrace.request.RequestContext;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.TreeMap;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData;
import org.apache.kafka.common.message.AlterReplicaLogDirsResponseData;
import org.apache.kafka.common.message.AlterReplicaLogDirsResponseData.AlterReplicaLogDirPartitionResult;
import org.apache.kafka.common.message.AlterReplicaLogDirsResponseData.AlterReplicaLogDirTopicResult;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// AlterReplicaLogDirs, versions 1 and 2: moves replicas to other log directories of this node. The response is
/// sent when the moves have begun; DescribeLogDirs shows how far they are.
public final class AlterReplicaLogDirsHandler
        implements ApiHandler<AlterReplicaLogDirsRequestData, AlterReplicaLogDirsResponseData> {

    private record Result(String topic, int partition, Errors code) {}

    private final Shards shards;

    public AlterReplicaLogDirsHandler(Shards shards) {
        this.shards = shards;
    }

    @Override
    public Promise<AlterReplicaLogDirsResponseData> handle(
            RequestContext context, AlterReplicaLogDirsRequestData request) {
        var results = new ArrayList<Promise<Result>>();
        for (var dir : request.dirs()) {
            for (var topic : dir.topics()) {
                for (int partition : topic.partitions())
                    results.add(move(context.shard(), topic.name(), partition, dir.path())
                            .map(code -> new Result(topic.name(), partition, code)));
            }
        }
        return Promise.allOf(results).map(AlterReplicaLogDirsHandler::response);
    }

    private Promise<Errors> move(Shard caller, String name, int partition, String path) {
        var topic = caller.image().topic(name).orElse(null);
        if (topic == null || partition < 0 || partition >= topic.partitions().size())
            return Promise.completed(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        var dir = parse(path);
        if (dir == null) return Promise.completed(Errors.LOG_DIR_NOT_FOUND);
        var owner = shards.owner(topic.id(), partition);
        return shards.call(
                owner,
                caller,
                shard -> shard.moveToLogDir(topic.id(), partition, dir),
                () -> Errors.REPLICA_NOT_AVAILABLE);
    }

    /// Null if no file system has such a path.
    private static @Nullable Path parse(String path) {
        try {
            return Path.of(path).normalize();
        } catch (InvalidPathException _) {
            return null;
        }
    }

    private static AlterReplicaLogDirsResponseData response(Iterable<Result> results) {
        var topics = new TreeMap<String, AlterReplicaLogDirTopicResult>();
        for (var result : results)
            topics.computeIfAbsent(result.topic(), name -> new AlterReplicaLogDirTopicResult().setTopicName(name))
                    .partitions()
                    .add(new AlterReplicaLogDirPartitionResult()
                            .setPartitionIndex(result.partition())
                            .setErrorCode(result.code().code()));
        return new AlterReplicaLogDirsResponseData().setResults(new ArrayList<>(topics.values()));
    }
}
