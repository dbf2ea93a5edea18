package io.millrace.quorum;

import io.millrace.metadata.controller.Controller;
import io.millrace.metadata.controller.ControllerCommand;
import io.millrace.metadata.controller.ControllerResponse;
import io.millrace.metadata.controller.ControllerResponse.Refused;
import io.millrace.metadata.controller.SkippedEpochs;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.model.Clock;
import io.millrace.net.Loop;
import io.millrace.quorum.MetadataLog.Lost;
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
/// that they depend on are committed and applied.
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

    private final MetadataLog log;
    private final Controller controller;
    private final Loop quorumLoop;
    private final Clock clock;
    private final Consumer<ClusterImage> imageListener;
    private ClusterImage committedImage = ClusterImage.EMPTY;
    private EntryId lastCommittedEntry = EntryId.NONE;
    private @Nullable ControllerTerm currentTerm;
    private long uncommittedBytes;

    /// @param imageListener notified of every committed image, before the responses that depend on it are sent
    LocalController(
            MetadataLog log,
            Controller controller,
            Loop quorumLoop,
            Clock clock,
            Consumer<ClusterImage> imageListener) {
        this.log = log;
        this.controller = controller;
        this.quorumLoop = quorumLoop;
        this.clock = clock;
        this.imageListener = imageListener;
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
            try {
                decide(term, command, callback);
            } catch (RuntimeException e) {
                LOG.error(
                        "the controller failed to decide {}", command.getClass().getSimpleName(), e);
                callback.accept(new Refused(Errors.UNKNOWN_SERVER_ERROR, "The controller failed to decide: " + e));
            }
        }
    }

    private void decide(ControllerTerm term, ControllerCommand command, Consumer<ControllerResponse> callback) {
        var result = controller.decide(term.uncommittedImage(), command, clock.wallMs());
        // propose even without records: a deposed controller that does not know it yet cannot commit the entry
        if (!propose(term, result.records())) {
            callback.accept(
                    new Refused(Errors.POLICY_VIOLATION, "Unable to perform excessively large batch operation."));
            return;
        }
        term.respondWhenCommitted(result.response(), callback);
    }

    /// Appends an entry without records, if this node is the controller.
    void appendEmptyEntry() {
        var term = currentTerm;
        if (term != null) propose(term, List.of());
    }

    /// Proposes `records` as one entry. False if the entry would be too large; then nothing has
    /// changed.
    private boolean propose(ControllerTerm term, List<MetadataRecord> records) {
        var entry = term.newEntry(records);
        byte[] bytes = entry.encode();
        if (bytes.length > log.maxEntryBytes()) return false;
        term.onProposed(entry);
        uncommittedBytes += bytes.length;
        log.propose(bytes, quorumLoop).thenAccept(outcome -> {
            uncommittedBytes -= bytes.length;
            if (outcome instanceof Lost(var why) && term.isPending(entry.id())) onProposalLost(term, why);
        });
        return true;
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
        skipEpochs(currentTerm);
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
    }

    /// The Raft log of this node has become the leader.
    void startTerm(long term) {
        endTerm();
        LOG.info("became the controller in term {} at index {}", term, committedImage.index());
        currentTerm = new ControllerTerm(term, committedImage, lastCommittedEntry, 1);
        skipEpochs(currentTerm);
    }

    /// Comes before every other entry of the first term after [SkippedTerms].
    private void skipEpochs(ControllerTerm term) {
        if (!SkippedTerms.areBetween(lastCommittedEntry.term(), term.number())) return;
        SkippedEpochs.of(committedImage, lastCommittedEntry.term(), term.number()).stream()
                .gather(Gatherers.windowFixed(MAX_SKIPPED_TOGETHER))
                .forEach(records -> propose(term, records));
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
