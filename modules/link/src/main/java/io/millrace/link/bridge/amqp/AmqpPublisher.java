package io.millrace.link.bridge.amqp;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.ShutdownListener;
import com.rabbitmq.client.ShutdownSignalException;
import com.rabbitmq.client.TrafficListener;
import io.millrace.link.bridge.flow.OutboundFlow;
import io.millrace.link.bridge.flow.Outcome;
import io.millrace.link.bridge.flow.PublisherConfirms;
import io.millrace.link.bridge.message.AmqpMessage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.utils.Utils;

/// Publishes with confirms, on a connection of its own, because RabbitMQ blocks whole connections. One thread uses
/// it, and any thread may close it.
public final class AmqpPublisher implements OutboundFlow.Target, AutoCloseable {

    /// Keeps the routing key of a message that goes through the default exchange.
    private static final String ORIGINAL_KEY = "x-millrace-routing-key";

    private static final Outcome NACKED = new Outcome.Unconfirmed("a queue in RabbitMQ is full or unavailable");

    private final AmqpConnection connection;
    private final String target;
    private final boolean isExchange;

    /// @param target the name of an exchange or a queue
    public AmqpPublisher(AmqpEndpoint endpoint, String link, String target, boolean isExchange) {
        this.connection = new AmqpConnection(endpoint, "millrace " + link + " publisher", TrafficListener.NO_OP);
        this.target = target;
        this.isExchange = isExchange;
    }

    /// Without the check, all messages for a deleted queue would be returned and become dead letters.
    @Override
    public void requireReady() throws IOException {
        connection.call(channel -> isExchange ? channel : channel.queueDeclarePassive(target));
    }

    @Override
    public List<Outcome> publish(List<AmqpMessage> messages) throws IOException, InterruptedException {
        var channel = connection.call(opened -> {
            if (opened.getNextPublishSeqNo() == 0) opened.confirmSelect();
            return opened;
        });
        var confirms = new PublisherConfirms(channel.getNextPublishSeqNo(), messages.size());
        ShutdownListener onShutdown = signal -> confirms.onClosed(outcomeOf(signal));
        channel.addShutdownListener(onShutdown);
        listen(channel, confirms);
        try {
            for (var message : messages) send(channel, message);
        } catch (IOException | ShutdownSignalException | IllegalArgumentException e) {
            confirms.onClosed(outcomeOf(e));
            connection.disconnect(); // the library has counted a message that RabbitMQ has not got
        }
        var outcomes = confirms.await();
        channel.removeShutdownListener(onShutdown);
        return outcomes;
    }

    /// Publishes a text on a channel of its own, and returns whether it is accepted. A quorum queue tells a new
    /// channel at once that it is full.
    ///
    /// @throws IOException if it is neither confirmed nor rejected
    boolean offer(String text) throws IOException, InterruptedException {
        var message = new AmqpMessage("", Map.of(), Map.of(), ByteBuffer.wrap(Utils.utf8(text)));
        var outcome = publish(List.of(message)).getFirst();
        connection.closeChannel();
        return switch (outcome) {
            case Outcome.Stored() -> true;
            case Outcome.Unconfirmed _ when outcome.equals(NACKED) -> false;
            case Outcome.Unconfirmed(var reason) -> throw new IOException(reason);
            case Outcome.Refused(var reason) -> throw new IOException(reason);
            case Outcome.Returned() -> throw new IOException("RabbitMQ has no queue " + target);
        };
    }

    private static void listen(Channel channel, PublisherConfirms confirms) {
        channel.clearConfirmListeners();
        channel.addConfirmListener(
                (tag, isMultiple) -> confirms.onOutcome(tag, isMultiple, new Outcome.Stored()),
                (tag, isMultiple) -> confirms.onOutcome(tag, isMultiple, NACKED));
        channel.clearReturnListeners();
        channel.addReturnListener(returned -> {
            var message = ContentHeaders.read(returned.getRoutingKey(), returned.getProperties(), returned.getBody());
            if (message.headers().get(ContentHeaders.TAG) instanceof Long tag)
                confirms.onOutcome(tag, false, new Outcome.Returned());
            else confirms.onClosed(new Outcome.Refused("RabbitMQ has returned it"));
        });
    }

    private void send(Channel channel, AmqpMessage message) throws IOException {
        var key = isExchange ? message.routingKey() : target;
        boolean losesKey =
                !message.routingKey().isEmpty() && !message.routingKey().equals(key);
        var sent = losesKey ? message.withHeader(ORIGINAL_KEY, message.routingKey()) : message;
        // the default exchange would take these routing keys for the names of further queues
        if (!isExchange) sent = sent.withoutHeaders(List.of("CC", "BCC"));
        var properties = ContentHeaders.propertiesOf(sent, channel.getNextPublishSeqNo());
        channel.basicPublish(isExchange ? target : "", key, true, properties, Utils.toArray(message.body()));
    }

    /// The library throws an `IllegalArgumentException` for names and headers that do not fit into AMQP.
    private Outcome outcomeOf(Exception thrown) {
        var failure = connection.explain(thrown);
        var reason = String.valueOf(failure.getMessage());
        return failure.isInvalid() || failure.isForbiddenKey() || thrown instanceof IllegalArgumentException
                ? new Outcome.Refused(reason)
                : new Outcome.Unconfirmed(reason);
    }

    /// Why RabbitMQ blocks this publisher; empty if it does not. Any thread.
    public Optional<String> blockReason() {
        return connection.blockReason();
    }

    @Override
    public void close() {
        connection.close();
    }
}
