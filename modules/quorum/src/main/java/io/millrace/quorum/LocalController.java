package io.millrace.quorum;

import io.millrace.metadata.command.ControllerCommand;
import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.command.ControllerResponse.Refused;
import io.millrace.metadata.controller.Controller;
import io.millrace.metadata.controller.ControllerResult;
import io.millrace.metadata.controller.SkippedEpochs;
import io.millrace.metadata.history.Forks;
import io.millrace.metadata.history.History;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Fork;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.MetadataRecord.PartitionChanged;
import io.millrace.model.Clock;
import io.millrace.net.Loop;
import io.millrace.quorum.ControllerTerm.Undecided;
import io.millrace.quorum.image.ImageWorker;
import io.millrace.quorum.log.MetadataLog;
import io.millrace.quorum.log.MetadataLog.Lost;
import io.millrace.quorum.log.SkippedTerms;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Gatherers;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the controller on this node while its Raft log is the leader. Runs on the quorum loop.
///
/// Commands are decided one after the other, each against the image that includes all uncommitted entries. The
/// resulting entry is proposed at once, so that many entries share one fsync. Responses wait until the entries
/// that they depend on are committed and applied. In a large cluster, an [ImageWorker] computes each decision, and
/// later commands wait for it.
///
/// Invariants:
/// 1. No response depends on a lost entry. When an entry is lost, all pending responses become refusals that
///    clients may retry, and deciding restarts from the committed image.
/// 2. No response is sent before an entry that was proposed after its request is committed, if need be one without
///    records. So reads are linearizable: a request that follows an acknowledged change sees that change,
///    whichever node leads.
/// 3. At most [#MAX_PENDING_RESPONSES] responses and [#MAX_UNCOMMITTED_BYTES] of entries are pending; further
///    commands are refused.
final class LocalController {

    private static final Logger LOG = LoggerFactory.getLogger(LocalController.class);

    static final int MAX_PENDING_RESPONSES = 1024;
    static final long MAX_UNCOMMITTED_BYTES = 16L << 20;

    /// An entry has a limited size.
    private static final int MAX_SKIPPED_TOGETHER = 20_000;

    /// A decision, ready for the log.
    ///
    /// @param image with the entry
    private record Proposal(EntryId id, ByteBuffer entry, ClusterImage image, ControllerResponse response) {}

    private final MetadataLog log;
    private final Controller controller;
    private final Loop quorumLoop;
    private final Clock clock;
    private final ImageWorker worker;
    private final Consumer<ClusterImage> imageListener;
    private ClusterImage committedImage = ClusterImage.EMPTY;
    private EntryId lastCommittedEntry = EntryId.NONE;
    private @Nullable ControllerTerm currentTerm;
    private long uncommittedBytes;

    /// Whether the current term may be the first after a full outage.
    private boolean isAfterOutage;

    /// @param imageListener notified of every committed image, before the responses that depend on it are sent
    LocalController(
            MetadataLog log,
            Controller controller,
            Loop quorumLoop,
            Clock clock,
            ImageWorker worker,
            Consumer<ClusterImage> imageListener) {
        this.log = log;
        this.controller = controller;
        this.quorumLoop = quorumLoop;
        this.clock = clock;
        this.worker = worker;
        this.imageListener = imageListener;
    }

    ClusterImage committedImage() {
        return committedImage;
    }

    boolean isLeading() {
        return currentTerm != null;
    }

    /// Decides a command. The callback gets exactly one response, now or later. A refusal with NOT_CONTROLLER may
    /// be retried.
    void decide(ControllerCommand command, Consumer<ControllerResponse> callback) {
        var term = currentTerm;
        quorumLoop.startActivity(command.getClass());
        if (term == null) {
            callback.accept(notController());
        } else if (term.pendingCount() >= MAX_PENDING_RESPONSES || uncommittedBytes >= MAX_UNCOMMITTED_BYTES) {
            callback.accept(new Refused(Errors.REQUEST_TIMED_OUT, "The controller is overloaded; try again."));
        } else {
            long nowMs = clock.wallMs();
            term.undecided()
                    .add(new Undecided(
                            command.getClass().getSimpleName(),
                            image -> controller.decide(image, command, nowMs),
                            callback));
            decideNext();
        }
    }

    /// Appends an entry without records, if this node is the controller.
    void appendEmptyEntry() {
        if (currentTerm != null) currentTerm.undecided().add(entryOf(List.of()));
        decideNext();
    }

    /// Nobody waits for its response.
    private static Undecided entryOf(List<MetadataRecord> records) {
        return new Undecided(
                "an entry of its own", _ -> new ControllerResult(records, new ControllerResponse.Done()), _ -> {});
    }

    private void decideNext() {
        var term = currentTerm;
        if (term == null || term.isDeciding() || term.undecided().isEmpty()) return;
        if (uncommittedBytes >= MAX_UNCOMMITTED_BYTES || term.awaitsFirstEntry()) return;
        var rule = term.undecided().element().rule();
        var image = term.uncommittedImage();
        var id = new EntryId(term.number(), term.nextSequence());
        var previous = term.lastEntry();
        term.setDeciding(true);
        worker.attempt(ImageWorker.isLarge(image), () -> prepare(id, previous, image, rule.apply(image)))
                .thenAccept(outcome -> {
                    // the end of the term has refused the command
                    if (currentTerm != term) return;
                    term.setDeciding(false);
                    try {
                        onDecided(term, term.undecided().remove(), outcome);
                    } finally {
                        decideNext();
                    }
                });
    }

    /// Runs on the thread of the worker. The change of a node cannot be split or refused, however many partitions
    /// it has, so such an entry is compressed if need be.
    private Proposal prepare(EntryId id, EntryId previous, ClusterImage image, ControllerResult result) {
        var records = result.records();
        byte[] bytes = new LogEntry(id, previous, records).encode();
        if (bytes.length > log.maxEntryBytes()
                && Deflated.isAllowedIn(image)
                && records.stream().anyMatch(PartitionChanged.class::isInstance)) bytes = Deflated.of(bytes);
        return new Proposal(id, ByteBuffer.wrap(bytes), image.after(records, image.index()), result.response());
    }

    private void onDecided(ControllerTerm term, Undecided command, ImageWorker.Outcome<Proposal> outcome) {
        var callback = command.callback();
        Proposal proposal;
        try {
            proposal = outcome.get();
        } catch (RuntimeException e) {
            LOG.error("the controller failed to decide {}", command.name(), e);
            callback.accept(new Refused(Errors.UNKNOWN_SERVER_ERROR, "The controller failed to decide: " + e));
            return;
        }
        if (proposal.entry().remaining() > log.maxEntryBytes()) {
            callback.accept(
                    new Refused(Errors.POLICY_VIOLATION, "Unable to perform excessively large batch operation."));
            return;
        }
        // propose even without records: a deposed controller that does not know it yet cannot commit the entry
        term.onProposed(proposal.id(), proposal.image());
        term.respondWhenCommitted(proposal.response(), callback);
        propose(term, proposal.id(), proposal.entry().array());
    }

    private void propose(ControllerTerm term, EntryId id, byte[] entry) {
        uncommittedBytes += entry.length;
        log.propose(entry, quorumLoop).thenAccept(outcome -> {
            uncommittedBytes -= entry.length;
            if (outcome instanceof Lost(var why) && term.isPending(id)) onProposalLost(term, why);
            decideNext();
        });
    }

    /// An entry that was proposed in `term` may be lost, and then nothing that was decided after it will be
    /// applied.
    private void onProposalLost(ControllerTerm term, String why) {
        if (currentTerm != term) return;
        LOG.warn(
                "metadata changes of term {} were not committed, so their requests are refused: {}; continuing from index {}",
                term.number(),
                why,
                committedImage.index());
        currentTerm = new ControllerTerm(term.number(), committedImage, lastCommittedEntry, term.nextSequence());
        fork(currentTerm);
        term.failPending(notController());
    }

    static ControllerResponse notController() {
        return new Refused(Errors.NOT_CONTROLLER, ControllerLocator.NO_CONTROLLER);
    }

    /// More entries are committed.
    void onCommitted(MetadataLoader.Applied applied) {
        committedImage = applied.image();
        lastCommittedEntry = applied.lastEntry();
        var term = currentTerm;
        if (term != null) term.onCommitted(applied.image(), applied.lastEntry());
        // before the responses: a client that has one must find its change in the image
        imageListener.accept(applied.image());
        if (term == null) return;
        term.completeResponses();
        applied.dropped().stream()
                .filter(term::isPending)
                .findFirst()
                .ifPresent(id -> onProposalLost(term, "entry " + id + " was based on an entry that was not applied"));
        decideNext();
    }

    /// The Raft log of this node has become the leader.
    ///
    /// @param isAfterOutage false if this process has registered with an earlier controller, whose log it
    ///     continues
    void startTerm(long term, boolean isAfterOutage) {
        endTerm();
        this.isAfterOutage = isAfterOutage;
        LOG.info("became the controller in term {} at index {}", term, committedImage.index());
        currentTerm = new ControllerTerm(term, committedImage, lastCommittedEntry, 1);
        fork(currentTerm);
    }

    /// Invariant: after a full outage, the log has nothing between the metadata from the disks and its [Fork].
    private void fork(ControllerTerm term) {
        boolean isPartial = SkippedTerms.areBetween(lastCommittedEntry.term(), term.number());
        if (!History.isRecorded(committedImage)) {
            if (isPartial) skipEpochs(term);
        } else if (isPartial || (isAfterOutage && lastCommittedEntry.term() != term.number())) {
            var cause = isPartial ? Fork.Cause.PARTIAL_START : Fork.Cause.RESTART;
            long nowMs = clock.wallMs();
            long random = nowMs ^ Long.reverse(clock.monotonicNs());
            term.beginWith(new Undecided(
                    "a fork", image -> ControllerResult.done(Forks.afterOutage(image, cause, random, nowMs)), _ -> {}));
            decideNext();
        }
    }

    private void skipEpochs(ControllerTerm term) {
        var image = committedImage;
        long lastTerm = lastCommittedEntry.term();
        term.setDeciding(true);
        worker.compute(
                        image,
                        () -> SkippedEpochs.of(image, lastTerm, term.number()).stream()
                                .gather(Gatherers.windowFixed(MAX_SKIPPED_TOGETHER))
                                .map(LocalController::entryOf)
                                .toList())
                .thenAccept(entries -> {
                    // the entries of an attempt that was given up may have been committed meanwhile
                    if (lastCommittedEntry.term() != term.number())
                        entries.reversed().forEach(term.undecided()::addFirst);
                    term.setDeciding(false);
                    decideNext();
                });
    }

    /// This node is not the leader any more, or stops: refuse all pending requests.
    void endTerm() {
        var term = currentTerm;
        currentTerm = null;
        if (term == null) return;
        LOG.info("stopped being the controller of term {}", term.number());
        term.failPending(notController());
    }
}
