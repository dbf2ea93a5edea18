package io.millrace.broker.admin;

import io.millrace.model.Promise;
import io.millrace.model.access.Operation;
import io.millrace.model.tolerance.Loss;
import io.millrace.model.tolerance.ToleranceReport;
import io.millrace.quorum.Quorum;
import io.millrace.quorum.QuorumView;
import io.millrace.quorum.QuorumView.Member;
import io.millrace.request.FileTaskRunner;
import io.millrace.request.RequestContext;
import io.millrace.request.ToleranceCache;
import java.util.Optional;
import java.util.function.Supplier;

/// Tells a client what the cluster would survive. All topics count, but only those that the client may describe
/// are named.
final class ToleranceListing {

    /// More partitions are read on a file thread instead of the event loop.
    static final int MAX_PARTITIONS_ON_LOOP = 1_000;

    private final ToleranceCache cache = new ToleranceCache();
    private final FileTaskRunner threads;

    ToleranceListing(FileTaskRunner threads) {
        this.threads = threads;
    }

    /// Empty if the metadata of this node may be outdated, or the file threads are overloaded.
    Promise<Optional<ToleranceReport>> report(RequestContext context, QuorumView view) {
        var voters = view.voters().stream().map(Member::node).toList();
        var silent = view.voters().stream()
                .filter(voter -> voter.contactAgeMs() >= Quorum.MIN_SESSION_TIMEOUT.toMillis())
                .map(Member::node)
                .toList();
        if (context.shard().isCutOff() || !Loss.NONE.and(silent).keepsMajority(voters))
            return Promise.completed(Optional.empty());
        var image = context.image();
        Supplier<Optional<ToleranceReport>> work = () -> Optional.of(cache.get(image, voters, silent));
        var result = image.partitionCounts().all() <= MAX_PARTITIONS_ON_LOOP
                ? Promise.completed(work.get())
                : threads.submit(context.shard(), work, Optional::empty, _ -> {})
                        .orElseGet(() -> Promise.completed(Optional.empty()));
        return result.map(found -> found.map(
                report -> report.showing(topic -> context.access().allowsForTopic(Operation.DESCRIBE, topic))));
    }
}
