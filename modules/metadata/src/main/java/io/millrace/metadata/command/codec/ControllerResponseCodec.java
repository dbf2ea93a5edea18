package io.millrace.metadata.command.codec;

import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.command.ControllerResponse.AclsDeleted;
import io.millrace.metadata.command.ControllerResponse.AlteredConfigs;
import io.millrace.metadata.command.ControllerResponse.AlteredIsr;
import io.millrace.metadata.command.ControllerResponse.AlteredQuotas;
import io.millrace.metadata.command.ControllerResponse.AlteredScram;
import io.millrace.metadata.command.ControllerResponse.AssignedNodeId;
import io.millrace.metadata.command.ControllerResponse.ConfigsAltered;
import io.millrace.metadata.command.ControllerResponse.CreatedTopic;
import io.millrace.metadata.command.ControllerResponse.DelegationTokenChanged;
import io.millrace.metadata.command.ControllerResponse.DeletedTopic;
import io.millrace.metadata.command.ControllerResponse.Done;
import io.millrace.metadata.command.ControllerResponse.ElectedLeader;
import io.millrace.metadata.command.ControllerResponse.GrownTopic;
import io.millrace.metadata.command.ControllerResponse.IsrAltered;
import io.millrace.metadata.command.ControllerResponse.LeadersElected;
import io.millrace.metadata.command.ControllerResponse.PartitionsCreated;
import io.millrace.metadata.command.ControllerResponse.PartitionsReassigned;
import io.millrace.metadata.command.ControllerResponse.ProducerIds;
import io.millrace.metadata.command.ControllerResponse.QuotasAltered;
import io.millrace.metadata.command.ControllerResponse.ReassignedPartition;
import io.millrace.metadata.command.ControllerResponse.Refused;
import io.millrace.metadata.command.ControllerResponse.ScramAltered;
import io.millrace.metadata.command.ControllerResponse.ShutdownProgress;
import io.millrace.metadata.command.ControllerResponse.TopicsCreated;
import io.millrace.metadata.command.ControllerResponse.TopicsDeleted;
import io.millrace.metadata.image.AclCodec;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.Topic;
import io.millrace.metadata.image.ValueCodecs;
import io.millrace.metadata.layout.FieldReader;
import io.millrace.metadata.layout.FieldWriter;
import io.millrace.metadata.layout.UnreadableRecordException;
import io.millrace.metadata.layout.VersionedMessage;
import io.millrace.model.InsertionOrdered;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Encodes the controller's responses to other nodes. See [ControllerCommandCodec].
public final class ControllerResponseCodec {

    private static final VersionedMessage ENVELOPE = new VersionedMessage("a response of the controller", 1);

    private ControllerResponseCodec() {}

    /// @throws IllegalArgumentException when a text cannot be encoded as UTF-8
    public static byte[] encode(ControllerResponse response) {
        var body = new FieldWriter();
        int type = write(response, body);
        return ENVELOPE.encode(type, body);
    }

    /// Decodes a response from all of `bytes`, from position to limit.
    ///
    /// @throws UnreadableRecordException when the bytes are invalid, or were sent by a newer release
    public static ControllerResponse decode(ByteBuffer bytes) {
        return ENVELOPE.decode(bytes, ControllerResponseCodec::read);
    }

    /// Returns the response's type id. Type ids are never reused.
    private static int write(ControllerResponse response, FieldWriter out) {
        return switch (response) {
            case Refused(var code, var message) -> {
                out.number(code.code());
                out.text(message);
                yield 1;
            }
            case Done() -> 2;
            case AssignedNodeId(int id) -> {
                out.number(id);
                yield 3;
            }
            case ShutdownProgress(int remainingPartitions) -> {
                out.count(remainingPartitions);
                yield 4;
            }
            // Releases without reassignments read only type 5.
            case IsrAltered altered
            when altered.partitions().stream().anyMatch(ControllerResponseCodec::isReassigning) -> {
                out.list(altered.partitions(), changed -> write(changed, ValueCodecs::writeWithMove, out));
                yield 12;
            }
            case IsrAltered(var partitions) -> {
                out.list(partitions, changed -> write(changed, ValueCodecs::write, out));
                yield 5;
            }
            case LeadersElected(var partitions) -> {
                out.list(partitions, elected -> {
                    ValueCodecs.write(elected.partition(), out);
                    write(elected.code(), elected.message(), out);
                });
                yield 6;
            }
            case TopicsCreated(var topics) -> {
                out.list(topics, topic -> write(topic, out));
                yield 7;
            }
            case TopicsDeleted(var topics) -> {
                out.list(topics, topic -> {
                    out.optional(topic.name(), out::text);
                    out.uuid(topic.id());
                    write(topic.code(), topic.message(), out);
                });
                yield 8;
            }
            case PartitionsCreated(var topics) -> {
                out.list(topics, topic -> {
                    out.text(topic.name());
                    write(topic.code(), topic.message(), out);
                });
                yield 9;
            }
            case ConfigsAltered(var resources) -> {
                out.list(resources, altered -> {
                    ValueCodecs.write(altered.resource(), out);
                    write(altered.code(), altered.message(), out);
                });
                yield 10;
            }
            case ProducerIds(long first, int count) -> {
                out.number(first);
                out.number(count);
                yield 11;
            }
            case PartitionsReassigned(var partitions) -> {
                out.list(partitions, reassigned -> {
                    ValueCodecs.write(reassigned.partition(), out);
                    write(reassigned.code(), reassigned.message(), out);
                });
                yield 13;
            }
            case ScramAltered(var users) -> {
                out.list(users, altered -> {
                    out.text(altered.user());
                    write(altered.code(), altered.message(), out);
                });
                yield 14;
            }
            case QuotasAltered(var entities) -> {
                out.list(entities, altered -> {
                    ValueCodecs.write(altered.entity(), out);
                    write(altered.code(), altered.message(), out);
                });
                yield 15;
            }
            case AclsDeleted(var byFilter) -> {
                out.list(byFilter, deleted -> out.list(deleted, acl -> AclCodec.write(acl, out)));
                yield 16;
            }
            case DelegationTokenChanged(var token) -> {
                ValueCodecs.write(token, out);
                yield 17;
            }
        };
    }

    private static ControllerResponse read(int type, FieldReader in) {
        return switch (type) {
            case 1 -> new Refused(code(in), in.text());
            case 2 -> new Done();
            case 3 -> new AssignedNodeId(in.number());
            case 4 -> new ShutdownProgress(in.unsignedNumber());
            case 5 -> new IsrAltered(in.list(() -> alteredIsr(in, ValueCodecs::state)));
            case 6 ->
                new LeadersElected(in.list(() -> new ElectedLeader(ValueCodecs.partition(in), code(in), message(in))));
            case 7 -> new TopicsCreated(in.list(() -> createdTopic(in)));
            case 8 ->
                new TopicsDeleted(
                        in.list(() -> new DeletedTopic(in.optional(in::text), in.uuid(), code(in), message(in))));
            case 9 -> new PartitionsCreated(in.list(() -> new GrownTopic(in.text(), code(in), message(in))));
            case 10 ->
                new ConfigsAltered(in.list(() -> new AlteredConfigs(ValueCodecs.resource(in), code(in), message(in))));
            case 11 -> new ProducerIds(in.longNumber(), in.number());
            case 12 -> new IsrAltered(in.list(() -> alteredIsr(in, ValueCodecs::stateWithMove)));
            case 13 ->
                new PartitionsReassigned(
                        in.list(() -> new ReassignedPartition(ValueCodecs.partition(in), code(in), message(in))));
            case 14 -> new ScramAltered(in.list(() -> new AlteredScram(in.text(), code(in), message(in))));
            case 15 ->
                new QuotasAltered(in.list(() -> new AlteredQuotas(ValueCodecs.quotaEntity(in), code(in), message(in))));
            case 16 -> new AclsDeleted(in.list(() -> in.list(() -> AclCodec.acl(in))));
            case 17 -> new DelegationTokenChanged(ValueCodecs.delegationToken(in));
            default -> throw ENVELOPE.unknownTypeError(type);
        };
    }

    private static boolean isReassigning(AlteredIsr altered) {
        var state = altered.state();
        return state != null && state.isReassigning();
    }

    private static void write(AlteredIsr altered, BiConsumer<PartitionState, FieldWriter> stateCodec, FieldWriter out) {
        ValueCodecs.write(altered.partition(), out);
        out.number(altered.code().code());
        out.optional(altered.state(), state -> stateCodec.accept(state, out));
    }

    private static AlteredIsr alteredIsr(FieldReader in, Function<FieldReader, PartitionState> stateCodec) {
        return new AlteredIsr(ValueCodecs.partitionId(in), code(in), in.optional(() -> stateCodec.apply(in)));
    }

    private static void write(Errors code, @Nullable String message, FieldWriter out) {
        out.number(code.code());
        out.optional(message, out::text);
    }

    /// Error codes of a newer Kafka are decoded as UNKNOWN_SERVER_ERROR.
    private static Errors code(FieldReader in) {
        int code = in.number();
        if (code != (short) code) throw new UnreadableRecordException("invalid error code: " + code);
        return Errors.forCode((short) code);
    }

    private static @Nullable String message(FieldReader in) {
        return in.optional(in::text);
    }

    private static void write(CreatedTopic created, FieldWriter out) {
        out.text(created.name());
        write(created.code(), created.message(), out);
        out.optional(created.topic(), topic -> {
            out.text(topic.name());
            out.uuid(topic.id());
            out.list(topic.partitions(), state -> ValueCodecs.write(state, out));
        });
        out.list(new TreeMap<>(created.configs()).entrySet(), setting -> {
            out.text(setting.getKey());
            out.text(setting.getValue());
        });
    }

    private static CreatedTopic createdTopic(FieldReader in) {
        return new CreatedTopic(in.text(), code(in), message(in), in.optional(() -> topic(in)), settings(in));
    }

    private static Topic topic(FieldReader in) {
        return new Topic(in.text(), in.uuid(), in.list(() -> ValueCodecs.state(in)));
    }

    private static Map<String, String> settings(FieldReader in) {
        var settings = new TreeMap<String, String>();
        int count = in.count();
        for (int i = 0; i < count; i++) settings.put(in.text(), in.text());
        return InsertionOrdered.copyOf(settings);
    }
}
