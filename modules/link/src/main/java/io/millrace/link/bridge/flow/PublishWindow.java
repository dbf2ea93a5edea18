package io.millrace.link.bridge.flow;

import io.millrace.link.bridge.message.AmqpMessage;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Decides how many messages are published before their confirms are awaited, so that queues in RabbitMQ get few
/// messages twice.
///
/// A forbidden routing key ends the channel, and with it the confirms of earlier messages that are in their queues
/// already. So a key that was never accepted goes first. And a message that one full queue rejects still reaches
/// the other queues. So after a failure, only one message is repeated until it is confirmed.
final class PublishWindow {

    /// More keys than these are probably ids, for each of which the bridge would wait. So further keys count as
    /// allowed, until a message is refused.
    private static final int MAX_KEYS = 1_000;

    private final Set<String> acceptedKeys = new HashSet<>();
    private boolean hasSeenRefusal;
    private boolean isFailing;

    /// How many of the first messages go together; at least one.
    int size(List<AmqpMessage> messages) {
        if (isFailing) return 1;
        if (acceptedKeys.size() == MAX_KEYS && !hasSeenRefusal) return messages.size();
        for (int i = 1; i < messages.size(); i++) {
            var key = messages.get(i).routingKey();
            if (!acceptedKeys.contains(key) && !key.equals(messages.getFirst().routingKey())) return i;
        }
        return messages.size();
    }

    /// @param outcomes of the first messages
    void onOutcomes(List<AmqpMessage> messages, List<Outcome> outcomes) {
        isFailing = false;
        for (int i = 0; i < outcomes.size(); i++) {
            var key = messages.get(i).routingKey();
            switch (outcomes.get(i)) {
                case Outcome.Stored _, Outcome.Returned _ -> {
                    if (acceptedKeys.size() < MAX_KEYS) acceptedKeys.add(key);
                }
                case Outcome.Refused _ -> {
                    hasSeenRefusal = true;
                    acceptedKeys.remove(key);
                }
                case Outcome.Unconfirmed _ -> isFailing = true;
            }
        }
    }
}
