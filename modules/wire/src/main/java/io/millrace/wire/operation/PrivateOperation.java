package io.millrace.wire.operation;

import io.millrace.model.metrics.DecodedSize;
import io.millrace.wire.PrivateTag;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Optional;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.Message;

/// Declares an operation of Millrace that Kafka's protocol lacks. The sender and the node share the declaration.
///
/// An operation travels as a [PrivateTag] in a Kafka request, its *carrier*. A node that knows the tag runs the
/// operation instead of Kafka's request. Kafka and older releases ignore the tag and answer the carrier, so the
/// carrier must ask for nothing that has an effect.
///
/// Each operation is a class of its own, so that the command line loads only the codecs that it uses.
///
/// @param <Q> what the sender asks for
/// @param <A> the answer
/// @param <M> the carrier's request class
/// @param <R> the carrier's response class
public abstract class PrivateOperation<Q, A, M extends ApiMessage, R extends ApiMessage> {

    private final ApiKeys carrier;
    private final PrivateTag tag;

    protected PrivateOperation(ApiKeys carrier, PrivateTag tag) {
        this.carrier = carrier;
        this.tag = tag;
    }

    /// The request that a sender sends.
    public abstract M request(Q question);

    /// Decodes a request for which [#isIn] holds. Its bytes may be from anybody, so every list in them must
    /// be reported to `size` before it is read. The readers of fields do that if they get `size`.
    ///
    /// A malformed request throws `IllegalArgumentException`, `BufferUnderflowException`, or the
    /// `UnreadableRecordException` of the codecs in `metadata`.
    public abstract Q readRequest(M request, DecodedSize size);

    /// The response with which a node answers `request`.
    public abstract R response(M request, A answer);

    /// Decodes the answer. Empty if the response has no answer: the node has refused with an error code of the
    /// carrier, or does not know the operation.
    ///
    /// Some operations return a refusal as a `Failed` answer instead, such as `LinkAnswer.Failed`. For these
    /// operations, an answer does not mean that the request has succeeded.
    public abstract Optional<A> readResponse(R response);

    /// The response with which a node refuses `request`, which may be malformed. It has as much of the code and
    /// the reason as the operation's format allows.
    ///
    /// @param reason for people; may be empty
    public abstract R refusal(M request, Errors code, String reason);

    /// Whether a request of the carrier's API is this operation.
    public boolean isIn(M request) {
        return tag.isIn(request);
    }

    public final ApiKeys carrier() {
        return carrier;
    }

    public final PrivateTag tag() {
        return tag;
    }

    /// The contents of this operation's tag in a structure that must have the tag.
    protected final ByteBuffer contents(Message message) {
        return tag.find(message).orElseThrow(() -> new IllegalArgumentException("the field " + tag + " is missing"));
    }

    /// The item of a carrier that must name exactly one item.
    ///
    /// @param noun what the item is, such as `topic`
    protected static <T> T only(Collection<T> items, String noun) {
        if (items.size() != 1) throw new IllegalArgumentException("the request must name exactly one " + noun);
        return items.iterator().next();
    }

    @Override
    public final String toString() {
        return tag + " in " + carrier.name;
    }
}
