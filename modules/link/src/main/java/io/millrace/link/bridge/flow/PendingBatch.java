package io.millrace.link.bridge.flow;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The messages that a flow has taken from one side, until each has a final outcome at the other side. It is no
/// larger than what the flow takes at a time.
final class PendingBatch<T> {

    interface Sender<T> {

        /// Sends at least the first message, and returns an outcome for each that it has sent.
        List<Outcome> send(List<T> messages) throws IOException, InterruptedException;
    }

    interface Finisher<T> {

        /// @param refusal null if the message is stored
        void finish(T message, @Nullable String refusal) throws IOException, InterruptedException;
    }

    private final List<T> pending = new ArrayList<>();

    /// Both sides refuse a whole batch for one message. To find it, the rest is sent one by one.
    private boolean isSearching;

    boolean isEmpty() {
        return pending.isEmpty();
    }

    void add(T message) {
        pending.add(message);
    }

    /// Sends until all messages are finished.
    ///
    /// @throws IOException if some are not confirmed; they stay in the batch
    void send(Sender<T> sender, Finisher<T> finisher) throws IOException, InterruptedException {
        while (!pending.isEmpty()) {
            var sent = List.copyOf(isSearching ? pending.subList(0, 1) : pending);
            var outcomes = sender.send(sent);
            String failure = null;
            for (int i = 0; i < outcomes.size(); i++) {
                switch (outcomes.get(i)) {
                    case Outcome.Stored() -> finish(sent.get(i), null, finisher);
                    case Outcome.Returned() -> finish(sent.get(i), "RabbitMQ has no queue for it", finisher);
                    case Outcome.Refused(var reason) when outcomes.size() == 1 -> finish(sent.get(i), reason, finisher);
                    case Outcome.Refused _ -> isSearching = true;
                    case Outcome.Unconfirmed(var reason) -> failure = reason;
                }
            }
            if (failure != null) throw new IOException(failure);
        }
        isSearching = false;
    }

    private void finish(T message, @Nullable String refusal, Finisher<T> finisher)
            throws IOException, InterruptedException {
        finisher.finish(message, refusal);
        pending.remove(message);
    }
}
