package io.millrace.replica;

import org.jspecify.annotations.Nullable;

/// Where a replica is in its life on this node. [#on] has all transitions, and [PartitionLifecycle] does their
/// work.
///
/// Invariant: no work begins while a file thread has the log. The thread's return is an event.
sealed interface ReplicaState {

    /// Waits for its turn to be opened. If it `isNew`, a [LogSearch] may still find that it can be dormant.
    record Queued(boolean isNew) implements ReplicaState {}

    record Dormant(DormantReplica dormant) implements ReplicaState {}

    /// A file thread opens the log. A replica that wakes goes on answering as `dormant`.
    record Opening(@Nullable DormantReplica dormant) implements ReplicaState {}

    record Open(Partition partition) implements ReplicaState {}

    /// A file thread closes, truncates or moves the log. The `next` state is [Dormant] or [Opening].
    record Closing(ReplicaState next) implements ReplicaState {

        @Override
        public @Nullable DormantReplica dormant() {
            return next.dormant();
        }
    }

    /// The log could not be opened, and a retry is scheduled.
    record Failed() implements ReplicaState {}

    record Removed() implements ReplicaState {}

    sealed interface Event {}

    /// The log is open, also after a truncation.
    record Opened(Partition partition) implements Event {}

    /// The replica can do without its log.
    record Idle(DormantReplica dormant) implements Event {}

    /// A file thread has ended without an open log, or a retry is due. The metadata says which work follows.
    record Released(Work work) implements Event {}

    enum Signal implements Event {
        /// A request or background work waits for the log.
        REQUESTED,
        /// The summary of the log does not suffice any more.
        WOKEN,
        /// The log is taken from its partition, to be truncated, moved or recovered.
        SUSPENDED,
        FAILED,
        /// The partition has moved to other nodes.
        UNASSIGNED,
        TOPIC_DELETED
    }

    enum Work {
        NONE,
        OPEN,
        SERVE,
        CLOSE_IDLE,
        CLOSE_UNASSIGNED,
        REMOVE,
        DELETE
    }

    record Transition(ReplicaState next, Work work) {}

    /// What follows an event. An event that does not concern this state changes nothing.
    default Transition on(Event event) {
        var unchanged = with(Work.NONE);
        var closing = new Closing(new Opening(null));
        return switch (this) {
            case Queued(boolean isNew)
            when isNew && event instanceof Idle(var dormant) -> new Dormant(dormant).with(Work.NONE);
            case Dormant _ when event == Signal.WOKEN -> new Queued(false).with(Work.NONE);
            case Queued _, Dormant _ ->
                switch (event) {
                    case Signal.REQUESTED -> begin(Work.OPEN);
                    case Signal.UNASSIGNED -> begin(Work.REMOVE);
                    case Signal.TOPIC_DELETED -> begin(Work.DELETE);
                    default -> unchanged;
                };
            case Open _ ->
                switch (event) {
                    case Idle(var dormant) -> new Closing(new Dormant(dormant)).with(Work.CLOSE_IDLE);
                    case Signal.SUSPENDED -> closing.with(Work.NONE);
                    case Signal.UNASSIGNED -> closing.with(Work.CLOSE_UNASSIGNED);
                    case Signal.TOPIC_DELETED -> begin(Work.DELETE);
                    default -> unchanged;
                };
            case Closing(Dormant next) when event instanceof Released -> next.with(Work.NONE);
            case Closing _ when event == Signal.REQUESTED -> new Closing(new Opening(dormant())).with(Work.NONE);
            case Opening _, Closing _ ->
                switch (event) {
                    case Opened(var partition) -> new Open(partition).with(Work.SERVE);
                    case Released(var work) -> begin(work);
                    case Signal.FAILED -> new Failed().with(Work.NONE);
                    case Signal.WOKEN, Signal.UNASSIGNED, Signal.TOPIC_DELETED ->
                        (this instanceof Closing ? closing : closing.next()).with(Work.NONE);
                    default -> unchanged;
                };
            case Failed _ when event instanceof Released(var work) -> begin(work);
            case Failed _ when event == Signal.TOPIC_DELETED -> begin(Work.DELETE);
            case Failed _, Removed _ -> unchanged;
        };
    }

    private Transition begin(Work work) {
        return new Transition(work == Work.OPEN ? new Opening(dormant()) : new Removed(), work);
    }

    default Transition with(Work work) {
        return new Transition(this, work);
    }

    /// What answers for the replica from when its idle log begins to close until the log is open again.
    default @Nullable DormantReplica dormant() {
        return null;
    }

    /// Whether the log is in memory, or about to be.
    default boolean hasLog() {
        return this instanceof Open || isOnFileThread();
    }

    /// Whether a file thread is working on the log, and will return it.
    default boolean isOnFileThread() {
        return this instanceof Opening || this instanceof Closing;
    }
}
