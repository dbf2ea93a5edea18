package io.millrace.client.storage;

import static io.millrace.client.operation.StorageOperation.STORAGE;

import io.millrace.client.Call;
import io.millrace.client.ClientException;
import io.millrace.client.NodeRequests;
import io.millrace.client.RequestSender;
import io.millrace.client.UnansweredException;
import io.millrace.model.storage.StorageAnswer;
import io.millrace.model.storage.StorageQuery;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.Errors;

/// Asks nodes about the object store. Methods throw a [ClientException] if the cluster refuses.
public final class StorageRequests {

    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(5);

    /// A step takes two seconds, and may then wait for a slow store.
    private static final Duration STEP_TIMEOUT = Duration.ofMinutes(2);

    private static final Duration POLL_TIMEOUT = Duration.ofSeconds(15);
    private static final int POLLS_PER_REPORT = 3;
    private static final String SUBJECT = "the object store";

    private final RequestSender kafka;

    public StorageRequests(RequestSender kafka) {
        this.kafka = kafka;
    }

    /// Asks every node that is up.
    public StorageStatus status() throws IOException, InterruptedException {
        var nodes = new ArrayList<StorageAnswer.NodeStatus>();
        var silent = new ArrayList<Integer>();
        for (int node : NodeRequests.unfencedWithControllers(kafka)) {
            try {
                ask(node, new StorageQuery.Status(), STATUS_TIMEOUT)
                        .ifPresentOrElse(
                                answer -> nodes.add((StorageAnswer.NodeStatus) answer), () -> silent.add(node));
            } catch (UnansweredException _) {
                silent.add(node);
            }
        }
        return new StorageStatus(nodes, silent);
    }

    /// One step of a verification, at any node.
    public StorageAnswer.Verified verify(StorageQuery.Verify step) throws IOException, InterruptedException {
        return (StorageAnswer.Verified) require(kafka.nodeId(), step);
    }

    /// One step of an erasure, at any node. A cluster without a store has nothing to erase.
    public StorageAnswer.Discarded erase(String topic, boolean isDryRun) throws IOException, InterruptedException {
        try {
            return (StorageAnswer.Discarded) require(kafka.nodeId(), new StorageQuery.Erase(topic, isDryRun));
        } catch (ClientException e) {
            if (e.is(Errors.INVALID_CONFIG)) return StorageAnswer.Discarded.NONE;
            throw e;
        }
    }

    /// Whether the dry run of an erasure shows that the cluster has no store. False after any other refusal.
    public boolean lacksStore(String topic) throws IOException, InterruptedException {
        try {
            require(kafka.nodeId(), new StorageQuery.Erase(topic, true));
            return false;
        } catch (ClientException e) {
            return e.is(Errors.INVALID_CONFIG);
        }
    }

    /// The backups in the store.
    public StorageAnswer.BackupList backups() throws IOException, InterruptedException {
        return (StorageAnswer.BackupList) require(kafka.nodeId(), new StorageQuery.ListBackups());
    }

    /// Starts a job unless it runs, and waits up to a second for its end. The first node that responds runs it, so
    /// all clients find it. If that node stops, the next node begins the job again.
    public <P extends StorageAnswer.Progress> P poll(StorageQuery.Job job, Class<P> type)
            throws IOException, InterruptedException {
        var failure = new UnansweredException("no node is up");
        for (int node : NodeRequests.unfencedNodes(kafka)) {
            try {
                return type.cast(require(node, job));
            } catch (UnansweredException e) {
                failure = e;
            }
        }
        throw failure;
    }

    /// Runs a job to its end.
    ///
    /// @param onProgress called every few seconds
    public <P extends StorageAnswer.Progress> P await(StorageQuery.Job job, Class<P> type, Consumer<P> onProgress)
            throws IOException, InterruptedException {
        for (int polls = 0; ; polls++) {
            var progress = poll(job, type);
            if (progress.isDone()) return progress;
            if (polls % POLLS_PER_REPORT == 0) onProgress.accept(progress);
        }
    }

    private StorageAnswer require(int node, StorageQuery query) throws IOException, InterruptedException {
        return ask(node, query, query instanceof StorageQuery.Job ? POLL_TIMEOUT : STEP_TIMEOUT)
                .orElseThrow(() -> ClientException.refused(
                        Errors.UNSUPPORTED_VERSION,
                        Optional.of("node %d is of a release without object storage".formatted(node)),
                        SUBJECT));
    }

    /// Empty if the node is of a release that does not know the question.
    Optional<StorageAnswer> ask(int node, StorageQuery query, Duration timeout)
            throws IOException, InterruptedException {
        var response = kafka.send(node, Call.of(STORAGE.request(query)), timeout);
        var code = Errors.forCode(response.errorCode());
        if (code != Errors.NONE)
            throw ClientException.refused(
                    code, Optional.ofNullable(response.errorMessage()).filter(text -> !text.isEmpty()), SUBJECT);
        var answer = STORAGE.readResponse(response);
        if (answer.orElse(null) instanceof StorageAnswer.Failed(var failure, var reason))
            throw ClientException.refused(failure, Optional.of(reason), SUBJECT);
        return answer;
    }
}
