package io.millrace.quorum;

import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.controller.ControllerResult;
import io.millrace.metadata.image.ClusterImage;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;
import java.util.function.Function;

/// The uncommitted state of the controller in one term: the entries that it has proposed, the image that results
/// from them, and the responses that depend on them.
///
/// Invariant: [#uncommittedImage] is the committed image plus all proposed entries, in their order. A response is
/// sent when all entries proposed before it are committed. If one of them is lost, none after it will be applied,
/// and the whole object is discarded.
final class ControllerTerm {

    /// A response that waits for a commit.
    ///
    /// @param lastSequence the sequence of the last entry that the response can depend on
    private record PendingResponse(
            long lastSequence, ControllerResponse response, Consumer<ControllerResponse> callback) {}

    /// A command that has not been decided yet.
    ///
    /// @param rule runs on any thread, with the image that includes all earlier commands
    record Undecided(
            String name, Function<ClusterImage, ControllerResult> rule, Consumer<ControllerResponse> callback) {}

    private final long number;
    private final long firstSequence;
    private final ArrayDeque<PendingResponse> pendingResponses = new ArrayDeque<>();
    private final ArrayDeque<Undecided> undecided = new ArrayDeque<>();
    private boolean isDeciding;
    private boolean isFirstEntryAlone;
    private ClusterImage uncommittedImage;
    private EntryId lastEntry;
    private long nextSequence;
    private long committedSequence;

    /// @param number        the Raft term
    /// @param image         the committed image
    /// @param lastCommitted the last committed entry
    /// @param nextSequence  the sequence of the next entry; not used before in this term
    ControllerTerm(long number, ClusterImage image, EntryId lastCommitted, long nextSequence) {
        this.number = number;
        this.uncommittedImage = image;
        this.lastEntry = lastCommitted;
        this.firstSequence = nextSequence;
        this.nextSequence = nextSequence;
        this.committedSequence = nextSequence - 1;
    }

    /// The Raft term.
    long number() {
        return number;
    }

    ClusterImage uncommittedImage() {
        return uncommittedImage;
    }

    long nextSequence() {
        return nextSequence;
    }

    /// The number of responses that wait for a decision or a commit.
    int pendingCount() {
        return pendingResponses.size() + undecided.size();
    }

    /// In their order. A command stays here while it is being decided.
    Deque<Undecided> undecided() {
        return undecided;
    }

    /// Adds a command whose entry has to be committed before another entry is proposed.
    void beginWith(Undecided first) {
        undecided.addFirst(first);
        isFirstEntryAlone = true;
    }

    /// See [#beginWith].
    boolean awaitsFirstEntry() {
        return isFirstEntryAlone && committedSequence < firstSequence && !isIdle();
    }

    /// Whether the next entry is being computed. No other may be proposed meanwhile.
    boolean isDeciding() {
        return isDeciding;
    }

    void setDeciding(boolean value) {
        isDeciding = value;
    }

    /// The entry on which the next one is based.
    EntryId lastEntry() {
        return lastEntry;
    }

    /// Adds the next entry, which is about to be proposed, to the uncommitted state.
    ///
    /// @param image with its records
    void onProposed(EntryId entry, ClusterImage image) {
        uncommittedImage = image;
        lastEntry = entry;
        nextSequence++;
    }

    /// Sends a response when everything proposed so far is committed; at once when nothing is uncommitted.
    void respondWhenCommitted(ControllerResponse response, Consumer<ControllerResponse> callback) {
        if (isIdle()) callback.accept(response);
        else pendingResponses.add(new PendingResponse(nextSequence - 1, response, callback));
    }

    /// A newer image is committed, with `lastCommitted` as its last entry. Call [#completeResponses] afterwards.
    void onCommitted(ClusterImage image, EntryId lastCommitted) {
        if (isFromThisTerm(lastCommitted)) committedSequence = lastCommitted.sequence();
        if (isIdle()) {
            uncommittedImage = image;
            lastEntry = lastCommitted;
        }
    }

    /// Sends the responses whose entries are committed.
    void completeResponses() {
        while (!pendingResponses.isEmpty() && pendingResponses.peek().lastSequence() <= committedSequence) {
            var next = pendingResponses.poll();
            next.callback().accept(next.response());
        }
    }

    /// Whether the entry was proposed in this term and is not committed yet.
    boolean isPending(EntryId id) {
        return isFromThisTerm(id) && id.sequence() > committedSequence;
    }

    /// Sends `refusal` instead of every pending response.
    void failPending(ControllerResponse refusal) {
        while (!pendingResponses.isEmpty()) pendingResponses.poll().callback().accept(refusal);
        while (!undecided.isEmpty()) undecided.poll().callback().accept(refusal);
    }

    private boolean isIdle() {
        return committedSequence == nextSequence - 1;
    }

    private boolean isFromThisTerm(EntryId id) {
        return id.term() == number && id.sequence() >= firstSequence;
    }
}
