package io.millrace.link.bridge.flow;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.client.produce.NewMessage;
import io.millrace.client.read.StoredMessage;
import io.millrace.client.share.Acknowledgement;
import io.millrace.client.share.LeasedMessage;
import io.millrace.client.share.Receipt;
import io.millrace.link.bridge.message.AmqpMessage;
import io.millrace.link.bridge.message.MessageMapping;
import io.millrace.model.PartitionId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.utils.Utils;

/// Both sides of a bridge in memory: a sender that delivers messages until they are acknowledged, and a receiver
/// that fails as a seed says. Either can play RabbitMQ. Each acknowledgement checks that the message is safe.
final class FakeSides implements InboundFlow.Source, InboundFlow.Target, OutboundFlow.Source, OutboundFlow.Target {

    /// The receiver refuses every batch with a body that begins with this.
    static final String OVERSIZED = "oversized";

    /// RabbitMQ returns a message whose body begins with this.
    static final String UNROUTABLE = "unroutable";

    final List<AmqpMessage> stored = new ArrayList<>();
    final Set<String> refused = new TreeSet<>();
    final Set<Integer> aliases = new HashSet<>();
    int faultPercent;
    boolean isReceiverDown;
    boolean maySkip;
    int deliveries;

    private final Random random;
    private final TreeMap<Long, AmqpMessage> unfinished = new TreeMap<>();
    private final Set<Long> held = new HashSet<>();

    /// Stands for the channel or the leases, which a restart of the sender ends.
    private long epoch;

    FakeSides(long seed, List<AmqpMessage> messages) {
        random = new Random(seed);
        for (var message : messages) unfinished.put((long) unfinished.size(), message);
    }

    static AmqpMessage message(String body) {
        return new AmqpMessage("key", Map.of(), Map.of(), ByteBuffer.wrap(Utils.utf8(body)));
    }

    static String body(AmqpMessage message) {
        return Utils.utf8(message.body().duplicate());
    }

    Flow newFlow(boolean isInbound, Route route) {
        restartSender();
        return isInbound
                ? new InboundFlow(this, this, route, new FlowCounts())
                : new OutboundFlow(this, this, route, this::isAlias, new FlowCounts());
    }

    private boolean isAlias(int placeId) throws IOException {
        if (fails()) throw new IOException("no answer");
        return aliases.contains(placeId);
    }

    boolean isDone() {
        return unfinished.isEmpty();
    }

    List<String> storedBodies() {
        return stored.stream().map(FakeSides::body).toList();
    }

    boolean fails() {
        return random.nextInt(100) < faultPercent;
    }

    private void restartSender() {
        epoch++;
        held.clear();
    }

    private List<Held> take() throws IOException {
        if (fails()) throw new IOException("the sender is away");
        var taken = unfinished.entrySet().stream()
                .filter(entry -> !held.contains(entry.getKey()))
                .limit(1L + random.nextInt(8))
                .map(entry -> new Held(this, entry.getKey(), epoch, entry.getValue()))
                .toList();
        taken.forEach(one -> held.add(one.number()));
        deliveries += taken.size();
        return taken;
    }

    private record Held(FakeSides sides, long number, long epoch, AmqpMessage message) implements InboundFlow.Delivery {

        @Override
        public void acknowledge() {
            sides.finish(number, epoch, false);
        }
    }

    private void finish(long number, long ofEpoch, boolean isRejected) {
        if (fails()) restartSender();
        if (ofEpoch != epoch) return;
        var body = body(Objects.requireNonNull(unfinished.remove(number), "acknowledged twice"));
        if (isRejected) refused.add(body);
        assertTrue(maySkip || refused.contains(body) || storedBodies().contains(body), body + " is lost");
    }

    @Override
    public List<InboundFlow.Delivery> poll(long maxBytes) throws IOException {
        return List.copyOf(take());
    }

    @Override
    public void setAside(AmqpMessage message) throws IOException {
        if (fails()) throw new IOException("not confirmed");
        refused.add(body(message));
    }

    @Override
    public List<LeasedMessage> receive(long maxBytes) throws IOException {
        return take().stream()
                .map(one -> new LeasedMessage(
                        "topic",
                        asStored(MessageMapping.toRecord(one.message())),
                        new Receipt(new PartitionId(new Uuid(7, 7), 0), one.number(), new Uuid(7, one.epoch())),
                        1))
                .toList();
    }

    @Override
    public void settle(List<Receipt> receipts, Acknowledgement how) {
        for (var receipt : receipts)
            finish(receipt.offset(), receipt.lease().getLeastSignificantBits(), how instanceof Acknowledgement.Reject);
    }

    @Override
    public void requireReady() throws IOException {
        if (fails()) throw new IOException("cannot connect");
    }

    @Override
    public List<Outcome> write(List<NewMessage> records) throws IOException {
        return store(records.stream()
                .map(record -> MessageMapping.toMessage(asStored(record)))
                .toList());
    }

    /// Returns come first, as in RabbitMQ. Confirms follow in a random order, some of them for several messages.
    @Override
    public List<Outcome> publish(List<AmqpMessage> messages) throws IOException, InterruptedException {
        var outcomes = store(messages);
        long firstTag = 1L + random.nextInt(1000);
        var confirms = new PublisherConfirms(firstTag, messages.size());
        var open = new ArrayList<>(IntStream.range(0, messages.size()).boxed().toList());
        for (int index : open)
            if (outcomes.get(index) instanceof Outcome.Returned returned)
                confirms.onOutcome(firstTag + index, false, returned);
        outcomes.replaceAll(outcome -> outcome instanceof Outcome.Returned ? new Outcome.Stored() : outcome);
        while (!open.isEmpty()) {
            int position = random.nextInt(open.size());
            int index = open.get(position);
            boolean isMultiple = random.nextBoolean()
                    && open.subList(0, position).stream().map(outcomes::get).allMatch(outcomes.get(index)::equals);
            if (fails()) confirms.onClosed(new Outcome.Unconfirmed("the channel is closed"));
            confirms.onOutcome(firstTag + index, isMultiple, outcomes.get(index));
            open.subList(isMultiple ? 0 : position, position + 1).clear();
        }
        assertTrue(confirms.isComplete(), "all messages are confirmed, but the flow would wait");
        return confirms.await();
    }

    /// A message may fail while its successors succeed, and may be stored although it fails.
    private List<Outcome> store(List<AmqpMessage> messages) throws IOException {
        if (isReceiverDown || fails()) throw new IOException("the receiver is away");
        boolean isRefused = messages.stream().anyMatch(message -> body(message).startsWith(OVERSIZED));
        var outcomes = new ArrayList<Outcome>();
        for (var message : messages) {
            if (isRefused) {
                outcomes.add(new Outcome.Refused("too large"));
            } else if (body(message).startsWith(UNROUTABLE)) {
                outcomes.add(new Outcome.Returned());
            } else {
                boolean isConfirmed = !fails();
                if (isConfirmed || random.nextBoolean()) stored.add(message);
                outcomes.add(isConfirmed ? new Outcome.Stored() : new Outcome.Unconfirmed("no answer"));
            }
        }
        return outcomes;
    }

    private static StoredMessage asStored(NewMessage record) {
        return new StoredMessage(0, 0, 0, record.key(), record.value(), record.headers());
    }
}
