package io.millrace.link.query;

import io.millrace.metadata.image.AclCodec;
import io.millrace.metadata.image.Export;
import io.millrace.metadata.image.LinkRecordCodec;
import io.millrace.metadata.image.LinkValueCodecs;
import io.millrace.metadata.image.ProvenanceCodec;
import io.millrace.metadata.image.ValueCodecs;
import io.millrace.metadata.layout.FieldReader;
import io.millrace.metadata.layout.FieldWriter;
import io.millrace.metadata.layout.VersionedMessage;
import io.millrace.model.access.Client;
import io.millrace.model.metrics.DecodedSize;
import io.millrace.wire.PrivateTag;
import io.millrace.wire.operation.PrivateOperation;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/// A node's [LinkQuery] to another node of its cluster or to the source of a link. A refusal is a
/// [LinkReport.Failed].
public final class LinkQueryOperation
        extends PrivateOperation<
                LinkQuery, LinkReport, ListPartitionReassignmentsRequestData, ListPartitionReassignmentsResponseData> {

    public static final LinkQueryOperation LINK_QUERY = new LinkQueryOperation();

    private static final VersionedMessage QUERY = new VersionedMessage("a query about a link", 1);
    private static final VersionedMessage REPORT = new VersionedMessage("a report about a link", 1);
    private static final List<ReplicaReport.Role> ROLES = List.of(ReplicaReport.Role.values());
    private static final List<ReplicaReport.Truncation> TRUNCATIONS = List.of(ReplicaReport.Truncation.values());

    private LinkQueryOperation() {
        super(ApiKeys.LIST_PARTITION_REASSIGNMENTS, PrivateTag.LINK_QUERY);
    }

    @Override
    public ListPartitionReassignmentsRequestData request(LinkQuery query) {
        var out = new FieldWriter();
        int type = switch (query) {
            case LinkQuery.OfReplicas(long index, var topics) -> {
                out.number(index);
                out.list(topics, out::uuid);
                yield 1;
            }
            case LinkQuery.OfFindings(var link) -> {
                out.uuid(link);
                yield 2;
            }
            case LinkQuery.OfSource(var link) -> {
                out.uuid(link);
                yield 3;
            }
            case LinkQuery.SetExports(var exports) -> {
                writeExports(exports, out);
                yield 4;
            }
        };
        var request = new ListPartitionReassignmentsRequestData().setTopics(List.of());
        return tag().add(QUERY.encode(type, out), request);
    }

    @Override
    public LinkQuery readRequest(ListPartitionReassignmentsRequestData request, DecodedSize size) {
        return QUERY.decode(contents(request), size, (type, in) -> switch (type) {
            case 1 -> new LinkQuery.OfReplicas(in.longNumber(), in.list(in::uuid));
            case 2 -> new LinkQuery.OfFindings(in.uuid());
            case 3 -> new LinkQuery.OfSource(in.uuid());
            case 4 -> new LinkQuery.SetExports(exports(in));
            default -> throw QUERY.unknownTypeError(type);
        });
    }

    @Override
    public ListPartitionReassignmentsResponseData response(
            ListPartitionReassignmentsRequestData request, LinkReport report) {
        var out = new FieldWriter();
        int type = switch (report) {
            case LinkReport.Failed(var reason) -> {
                out.text(reason);
                yield 1;
            }
            case LinkReport.Replicas(var all) -> {
                out.list(all, replica -> write(replica, out));
                yield 2;
            }
            case LinkReport.Findings(var progress, var troubles, var ownLag) -> {
                out.text(progress);
                out.list(troubles, trouble -> LinkValueCodecs.writeTrouble(out, trouble));
                out.optional(ownLag, lag -> LinkValueCodecs.writeLag(out, lag));
                yield 3;
            }
            case LinkReport.Source source -> {
                write(source, out);
                yield 4;
            }
        };
        return tag().add(REPORT.encode(type, out), new ListPartitionReassignmentsResponseData());
    }

    @Override
    public ListPartitionReassignmentsResponseData refusal(
            ListPartitionReassignmentsRequestData request, Errors code, String reason) {
        return response(request, new LinkReport.Failed(reason));
    }

    @Override
    public Optional<LinkReport> readResponse(ListPartitionReassignmentsResponseData response) {
        return tag().find(response)
                .map(bytes -> REPORT.decode(bytes, (type, in) -> switch (type) {
                    case 1 -> new LinkReport.Failed(in.text());
                    case 2 -> new LinkReport.Replicas(in.list(() -> replica(in)));
                    case 3 ->
                        new LinkReport.Findings(
                                in.text(),
                                in.list(() -> LinkValueCodecs.readTrouble(in)),
                                in.optional(() -> LinkValueCodecs.readLag(in)));
                    case 4 -> source(in);
                    default -> throw REPORT.unknownTypeError(type);
                }));
    }

    private static void write(ReplicaReport replica, FieldWriter out) {
        ValueCodecs.write(replica.partition(), out);
        out.number(replica.node());
        out.choice(replica.role(), ROLES);
        out.number(replica.committedEnd());
        out.number(replica.stableEnd());
        out.choice(replica.truncation(), TRUNCATIONS);
        out.optional(replica.copy(), copy -> {
            out.number(copy.sourceEnd());
            out.number(copy.contactMs());
            out.optional(copy.lag(), lag -> LinkValueCodecs.writeLag(out, lag));
            out.optional(copy.trouble(), trouble -> LinkValueCodecs.writeTrouble(out, trouble));
        });
    }

    private static void write(LinkReport.Source source, FieldWriter out) {
        out.map(source.mirrors(), out::uuid, topic -> {
            LinkRecordCodec.write(topic.mirror(), out);
            out.list(topic.forks(), fork -> LinkRecordCodec.write(fork, out));
        });
        writeExports(source.exports(), out);
        out.map(
                source.views(),
                out::text,
                creator -> out.optional(creator.orElse(null), client -> {
                    out.text(client.principal());
                    out.text(client.host());
                }));
        out.map(source.links(), out::uuid, spec -> LinkValueCodecs.writeSpec(out, spec));
        out.list(source.delaying(), out::uuid);
        out.map(source.rights().deadLetters(), out::uuid, sources -> ProvenanceCodec.write(sources, out));
        out.list(source.rights().copiedAcls(), acl -> AclCodec.write(acl, out));
    }

    private static ReplicaReport replica(FieldReader in) {
        return new ReplicaReport(
                ValueCodecs.partitionId(in),
                in.number(),
                in.choice(ROLES),
                in.longNumber(),
                in.longNumber(),
                in.choice(TRUNCATIONS),
                in.optional(() -> new ReplicaReport.Copy(
                        in.longNumber(),
                        in.longNumber(),
                        in.optional(() -> LinkValueCodecs.readLag(in)),
                        in.optional(() -> LinkValueCodecs.readTrouble(in)))));
    }

    private static LinkReport.Source source(FieldReader in) {
        return new LinkReport.Source(
                in.map(
                        in::uuid,
                        () -> new LinkReport.SourceMirror(
                                LinkRecordCodec.mirror(in), in.list(() -> LinkRecordCodec.fork(in)))),
                exports(in),
                in.map(in::text, () -> Optional.ofNullable(in.optional(() -> new Client(in.text(), in.text())))),
                in.map(in::uuid, () -> LinkValueCodecs.readSpec(in)),
                in.list(in::uuid),
                new LinkReport.Rights(
                        in.map(in::uuid, () -> ProvenanceCodec.sources(in)), in.list(() -> AclCodec.acl(in))));
    }

    private static void writeExports(SortedMap<Uuid, Export> exports, FieldWriter out) {
        out.map(exports, out::uuid, export -> LinkRecordCodec.write(export, out));
    }

    private static SortedMap<Uuid, Export> exports(FieldReader in) {
        return in.map(in::uuid, () -> LinkRecordCodec.export(in));
    }
}
