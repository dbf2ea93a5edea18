package io.millrace.link.bridge.amqp;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.ShutdownSignalException;
import java.io.EOFException;
import java.io.IOException;
import java.net.UnknownHostException;

/// RabbitMQ has refused something or cannot be reached. The message is for operators.
public final class AmqpException extends IOException {

    private static final long serialVersionUID = 1;
    private static final int OF_CONNECTION = 0;

    /// With which RabbitMQ has closed the channel, or [#OF_CONNECTION].
    private final int replyCode;

    private AmqpException(String message, int replyCode, Exception cause) {
        super(message, cause);
        this.replyCode = replyCode;
    }

    /// The library wraps what RabbitMQ has said in exceptions without a message.
    static AmqpException of(AmqpEndpoint endpoint, Exception thrown) {
        var reason = "no answer in time";
        int code = OF_CONNECTION;
        for (Throwable cause = thrown; cause != null; cause = cause.getCause()) {
            var method = cause instanceof ShutdownSignalException signal ? signal.getReason() : null;
            if (method instanceof AMQP.Channel.Close close) {
                reason = close.getReplyText();
                code = close.getReplyCode();
            } else if (method instanceof AMQP.Connection.Close close) {
                reason = close.getReplyText();
            } else if (cause instanceof EOFException) {
                reason = "the connection was closed";
            } else if (cause instanceof UnknownHostException) {
                reason = "the host is not known";
            } else if (cause.getMessage() != null) {
                reason = cause.getMessage();
            }
        }
        return new AmqpException(endpoint + ": " + reason.replaceAll("\\p{Cntrl}", " "), code, thrown);
    }

    /// Whether an exchange or a queue does not exist.
    public boolean isNotFound() {
        return replyCode == AMQP.NOT_FOUND;
    }

    /// Whether RabbitMQ has sent a message that is too large for this node. The library has no type for that.
    public boolean isOversizedDelivery() {
        return mentions("Message body is too large");
    }

    boolean isOfChannel() {
        return replyCode != OF_CONNECTION;
    }

    boolean isForbidden() {
        return replyCode == AMQP.ACCESS_REFUSED;
    }

    /// Whether RabbitMQ objects to a message or to arguments, for example to a size.
    boolean isInvalid() {
        return replyCode == AMQP.PRECONDITION_FAILED;
    }

    /// Whether a topic permission forbids a routing key. Other keys may be allowed.
    boolean isForbiddenKey() {
        return isForbidden() && mentions("access to topic '");
    }

    boolean mentions(String text) {
        return String.valueOf(getMessage()).contains(text);
    }
}
