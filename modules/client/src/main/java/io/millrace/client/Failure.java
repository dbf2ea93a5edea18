package io.millrace.client;

import io.millrace.model.access.MissingRight;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Why the client could not do what it was asked. The caller says what its user can do about that.
public sealed interface Failure {

    /// What went wrong, as part of a sentence.
    String detail();

    /// Whether the same request may succeed later.
    default boolean isTemporary() {
        return switch (this) {
            case Refused(var code, var _, var _, var _) ->
                code.exception() instanceof RetriableException
                        && code != Errors.UNKNOWN_TOPIC_OR_PARTITION
                        && code != Errors.UNKNOWN_TOPIC_ID
                        && code != Errors.THROTTLING_QUOTA_EXCEEDED;
            case TooManyWaiting _, TooManyKeys _, TooManyMembers _, NoMemory _, Stopping _ -> true;
            case NoSuchQueue _,
                    NoSuchNode _,
                    Conflict _,
                    NotUndoable _,
                    OrderUnchosen _,
                    OutOfRange _,
                    SessionEnded _ -> false;
            case NoSuchUser _, NoSuchSetting _, NotAShareGroup _, LockLost _, NotUpgraded _, TooManyGaps _ -> false;
            case NoSuchPartition _,
                    OffsetAfterEnd _,
                    MessageTooLarge _,
                    OtherKindOfGroup _,
                    Fenced _,
                    KeyReused _,
                    OtherMessageRefused _,
                    Unconfirmed _ -> false;
        };
    }

    /// The cluster has responded with an error.
    ///
    /// @param reason       without the subject, and without the command that grants `missingRight`
    /// @param missingRight the permission that the user lacks; null if it is unknown, or no command can grant it
    record Refused(
            Errors code,
            Subject subject,
            String reason,
            @Nullable MissingRight missingRight) implements Failure {

        /// A refusal that the client has worded itself.
        public Refused(Errors code, String reason) {
            this(code, Subject.NONE, reason, null);
        }

        /// @param message of the response; may be missing
        public static Refused of(Errors code, Optional<String> message, Subject subject) {
            var reason = message.filter(text -> !text.isEmpty() && !text.equals(code.message()))
                    .orElse(code == Errors.UNKNOWN_TOPIC_OR_PARTITION ? "it does not exist" : code.message());
            return NodeMessages.refusal(code, subject, reason);
        }

        /// A refusal for which the client knows the missing permission. Most responses do not name it.
        public static Refused lacking(MissingRight right, Subject subject) {
            var code = switch (right.type()) {
                case TOPIC -> Errors.TOPIC_AUTHORIZATION_FAILED;
                case GROUP -> Errors.GROUP_AUTHORIZATION_FAILED;
                case TRANSACTIONAL_ID -> Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
                case CLUSTER, DELEGATION_TOKEN, USER -> Errors.CLUSTER_AUTHORIZATION_FAILED;
            };
            return new Refused(code, subject, right.reason(), right.command().isEmpty() ? null : right);
        }

        @Override
        public String detail() {
            return missingRight == null ? summary() : summary() + "; " + new Remedy.Grant(missingRight).text();
        }

        /// The subject and the reason.
        public String summary() {
            return subject.description().isEmpty() ? reason : subject.description() + ": " + reason;
        }

        /// Whether [#detail] says what the user can do about a missing permission.
        public boolean hasAdvice() {
            return missingRight != null || NodeMessages.hasAdvice(reason);
        }

        /// Whether the user lacks a right on a topic, a group, a transactional id, a token or the cluster.
        public boolean isMissingRight() {
            return code == Errors.TOPIC_AUTHORIZATION_FAILED
                    || code == Errors.GROUP_AUTHORIZATION_FAILED
                    || code == Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED
                    || code == Errors.DELEGATION_TOKEN_OWNER_MISMATCH
                    || code == Errors.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED
                    || code == Errors.CLUSTER_AUTHORIZATION_FAILED;
        }
    }

    /// The topic exists, but not the partition.
    ///
    /// @param partitions how many the topic has
    record NoSuchPartition(String topic, int partitions) implements Failure {
        @Override
        public String detail() {
            var existing = partitions == 1 ? "only partition 0" : "the partitions 0 to " + (partitions - 1);
            return "topic %s has %s".formatted(topic, existing);
        }
    }

    /// A read begins after the end of its partition.
    record OffsetAfterEnd(String topic, int partition, long offset, long end) implements Failure {
        @Override
        public String detail() {
            return "partition %d of %s has no offset %d yet: it ends at %d".formatted(partition, topic, offset, end);
        }
    }

    /// The members of the group use a protocol that this client cannot take part in.
    record OtherKindOfGroup(String group) implements Failure {
        @Override
        public String detail() {
            return "group %s has members with another protocol".formatted(group);
        }
    }

    /// A share group is wanted, and a group of another kind has the name.
    record NotAShareGroup(String group) implements Failure {
        @Override
        public String detail() {
            return "group %s exists, and is no share group".formatted(group);
        }
    }

    /// No share group has the name.
    record NoSuchQueue(String queue) implements Failure {
        @Override
        public String detail() {
            return "queue %s does not exist".formatted(queue);
        }
    }

    /// A change does not fit what exists.
    ///
    /// @param advice what the user can do
    record Conflict(String detail, String advice) implements Failure {}

    /// The cluster has refused a deletion, because the object store has not got the records.
    ///
    /// @param outcome what was deleted and what was not, such as `topic orders was not deleted`
    record NotUndoable(String topic, String outcome, String reason) implements Failure {

        @Override
        public String detail() {
            return "%s, because the deletion cannot be undone now: %s".formatted(outcome, reason);
        }
    }

    /// A topic would grow, and the user has not said whether its keys are to stay in order.
    ///
    /// @param areKeysKnown false if the topic could not be searched for keys
    record OrderUnchosen(String topic, boolean areKeysKnown, long movedPercent) implements Failure {
        @Override
        public String detail() {
            return ("nothing was changed: %s %s keys; %d%% of them would move to another partition, and their new"
                            + " records could be read before their older records")
                    .formatted(
                            topic, areKeysKnown ? "has" : "could not be searched in full, and may have", movedPercent);
        }
    }

    /// No node has the id.
    record NoSuchNode(String id, List<Integer> known) implements Failure {
        @Override
        public String detail() {
            return "there is no node " + id;
        }
    }

    /// No user with a password has the name.
    record NoSuchUser(String user) implements Failure {
        @Override
        public String detail() {
            return "there is no user " + user;
        }
    }

    /// A setting that is to be reset does not exist.
    record NoSuchSetting(String topic, String setting, List<String> known) implements Failure {
        @Override
        public String detail() {
            return "topic %s: there is no setting %s".formatted(topic, setting);
        }
    }

    /// The cluster does not allow a value.
    ///
    /// @param advice what the user can do
    record OutOfRange(String detail, String advice) implements Failure {}

    /// The lease of a receipt does not hold the message.
    record LockLost() implements Failure {
        @Override
        public String detail() {
            return "the message is not locked for this receipt any more: the lock has run out, or the message was"
                    + " released or finished, perhaps as a dead letter";
        }
    }

    /// The feature level of the cluster is too low.
    ///
    /// @param feature in the plural
    record NotUpgraded(String feature) implements Failure {
        @Override
        public String detail() {
            return "the nodes of this cluster may run a release without " + feature;
        }
    }

    /// This node is shutting down.
    record Stopping() implements Failure {
        @Override
        public String detail() {
            return "this node is stopping";
        }
    }

    /// The limit for members of groups at this node is reached.
    record TooManyMembers() implements Failure {
        @Override
        public String detail() {
            return "this node has too many members of groups";
        }
    }

    /// The limit for the memory of messages on their way to clients is reached.
    record NoMemory() implements Failure {
        @Override
        public String detail() {
            return "other requests, partitions and groups take the memory of this node";
        }
    }

    /// A message would take more memory than a node has for its HTTP responses.
    ///
    /// @param nextOffset where a reader can go on; after the whole batch if that cannot be decompressed
    /// @param sizeBytes  decompressed
    record MessageTooLarge(String topic, int partition, long offset, long nextOffset, long sizeBytes)
            implements Failure {
        @Override
        public String detail() {
            return "the message at offset %d of partition %d of %s has %d bytes, which need more memory than this node has for HTTP"
                    .formatted(offset, partition, topic, sizeBytes);
        }
    }

    /// Another producer has taken over the transactional id, or the transaction has timed out.
    record Fenced() implements Failure {
        @Override
        public String detail() {
            return "another redrive has begun, or this one was too slow for its transaction";
        }
    }

    /// The progress of a redrive has too many gaps for the metadata of an offset.
    ///
    /// @param partition   of the dead-letter topic
    /// @param firstOffset of its oldest dead letter that was left out
    record TooManyGaps(int partition, long firstOffset) implements Failure {

        @Override
        public String detail() {
            return "too many single dead letters of partition %d were left out to remember them".formatted(partition);
        }

        /// What the user can do.
        public String advice() {
            return "redrive or purge its oldest dead letters first, those from offset " + firstOffset;
        }
    }

    /// The limit for requests that wait for new messages is reached.
    record TooManyWaiting() implements Failure {
        @Override
        public String detail() {
            return "too many requests wait for messages at this node";
        }
    }

    /// The limit for batches with an idempotency key is reached.
    record TooManyKeys() implements Failure {
        @Override
        public String detail() {
            return "too many requests have an idempotency key at the moment";
        }
    }

    /// A message is not written, because the cluster has refused another message of its batch.
    ///
    /// @param index of the refused message in the request, from 0
    record OtherMessageRefused(int index) implements Failure {
        @Override
        public String detail() {
            return "not written, because message %d for the same partition was refused".formatted(index + 1);
        }
    }

    /// Other messages were written with the same idempotency key.
    record KeyReused() implements Failure {
        @Override
        public String detail() {
            return "other messages were written with this idempotency key";
        }
    }

    /// It is not known whether a message was written.
    ///
    /// @param hasKey whether it has an idempotency key, which makes it safe to send it again
    record Unconfirmed(String detail, boolean hasKey) implements Failure {}

    /// The session of an HTTP client has ended during a request, usually because its login has.
    record SessionEnded() implements Failure {
        @Override
        public String detail() {
            return "the login has expired, or was ended";
        }
    }
}
