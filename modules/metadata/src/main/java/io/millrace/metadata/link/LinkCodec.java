package io.millrace.metadata.link;

import static io.millrace.metadata.image.LinkValueCodecs.readConfig;
import static io.millrace.metadata.image.LinkValueCodecs.readPatterns;
import static io.millrace.metadata.image.LinkValueCodecs.readSpec;
import static io.millrace.metadata.image.LinkValueCodecs.writeConfig;
import static io.millrace.metadata.image.LinkValueCodecs.writePatterns;
import static io.millrace.metadata.image.LinkValueCodecs.writeSpec;

import io.millrace.metadata.layout.FieldReader;
import io.millrace.metadata.layout.FieldWriter;
import io.millrace.metadata.layout.VersionedMessage;
import io.millrace.model.link.Difference;
import io.millrace.model.link.LinkAnswer;
import io.millrace.model.link.LinkRequest;
import io.millrace.model.link.PlanItem;
import io.millrace.model.link.Uncopied;
import io.millrace.model.metrics.DecodedSize;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/// Encodes [LinkRequest] and [LinkAnswer]. The layout of a version never changes.
public final class LinkCodec {

    private static final VersionedMessage REQUEST = new VersionedMessage("a request about links", 1);
    private static final VersionedMessage ANSWER = new VersionedMessage("an answer about links", 1);

    /// The position is the code: never reorder these enums.
    private static final List<LinkRequest.Repair> REPAIRS = List.of(LinkRequest.Repair.values());
    private static final List<PlanItem.Kind> KINDS = List.of(PlanItem.Kind.values());
    private static final List<Difference.Kind> DIFFERENCES = List.of(Difference.Kind.values());

    private LinkCodec() {}

    public static byte[] encode(LinkRequest request) {
        var out = new FieldWriter();
        int type = switch (request) {
            case LinkRequest.Create(var name, var spec, var config, boolean isDryRun) -> {
                out.text(name);
                writeSpec(out, spec);
                writeConfig(out, config);
                out.flag(isDryRun);
                yield 1;
            }
            case LinkRequest.Alter(var name, var spec, var config) -> {
                out.text(name);
                writeSpec(out, spec);
                out.optional(config, given -> writeConfig(out, given));
                yield 2;
            }
            case LinkRequest.Describe(var name) -> {
                out.optional(name, out::text);
                yield 3;
            }
            case LinkRequest.Pause(var name) -> {
                out.text(name);
                yield 4;
            }
            case LinkRequest.Resume(var name, var topics, var repair) -> {
                out.text(name);
                writePatterns(out, topics);
                out.choice(repair, REPAIRS);
                yield 5;
            }
            case LinkRequest.Delete(var name) -> {
                out.text(name);
                yield 6;
            }
            case LinkRequest.Forward(var name, boolean isOn) -> {
                out.text(name);
                out.flag(isOn);
                yield 7;
            }
            case LinkRequest.Promote(var name, var topics, long timeoutMs) -> {
                out.text(name);
                writePatterns(out, topics);
                out.number(timeoutMs);
                yield 8;
            }
            case LinkRequest.Failover(var name, var topics) -> {
                out.text(name);
                writePatterns(out, topics);
                yield 9;
            }
            case LinkRequest.Reverse(var name, var from, var config, var topics, boolean isDryRun) -> {
                out.text(name);
                out.text(from);
                writeConfig(out, config);
                writePatterns(out, topics);
                out.flag(isDryRun);
                yield 10;
            }
            case LinkRequest.Verify(var name, var topic, int partition, long offset) -> {
                out.text(name);
                out.text(topic);
                out.number(partition);
                out.number(offset);
                yield 11;
            }
            case LinkRequest.Unfence(var topics, boolean isDryRun) -> {
                writePatterns(out, topics);
                out.flag(isDryRun);
                yield 12;
            }
            case LinkRequest.Check(var name, var spec, var config) -> {
                out.text(name);
                out.optional(spec, given -> writeSpec(out, given));
                writeConfig(out, config);
                yield 13;
            }
            case LinkRequest.FindUncopied(var name, var promoted) -> {
                out.text(name);
                out.optional(promoted, given -> writePatterns(out, given));
                yield 14;
            }
        };
        return REQUEST.encode(type, out);
    }

    /// @throws UnreadableRecordException when the bytes are invalid, or were sent by a newer release
    public static LinkRequest decodeRequest(ByteBuffer bytes) {
        return decodeRequest(bytes, DecodedSize.UNLIMITED);
    }

    /// The same for the request of a client.
    public static LinkRequest decodeRequest(ByteBuffer bytes, DecodedSize size) {
        return REQUEST.decode(bytes, size, (type, in) -> switch (type) {
            case 1 -> new LinkRequest.Create(in.text(), readSpec(in), readConfig(in), in.flag());
            case 2 -> new LinkRequest.Alter(in.text(), readSpec(in), in.optional(() -> readConfig(in)));
            case 3 -> new LinkRequest.Describe(in.optional(in::text));
            case 4 -> new LinkRequest.Pause(in.text());
            case 5 -> new LinkRequest.Resume(in.text(), readPatterns(in), in.choice(REPAIRS));
            case 6 -> new LinkRequest.Delete(in.text());
            case 7 -> new LinkRequest.Forward(in.text(), in.flag());
            case 8 -> new LinkRequest.Promote(in.text(), readPatterns(in), in.longNumber());
            case 9 -> new LinkRequest.Failover(in.text(), readPatterns(in));
            case 10 -> new LinkRequest.Reverse(in.text(), in.text(), readConfig(in), readPatterns(in), in.flag());
            case 11 -> new LinkRequest.Verify(in.text(), in.text(), in.number(), in.longNumber());
            case 12 -> new LinkRequest.Unfence(readPatterns(in), in.flag());
            case 13 -> new LinkRequest.Check(in.text(), in.optional(() -> readSpec(in)), readConfig(in));
            case 14 -> new LinkRequest.FindUncopied(in.text(), in.optional(() -> readPatterns(in)));
            default -> throw REQUEST.unknownTypeError(type);
        });
    }

    public static byte[] encode(LinkAnswer answer) {
        var out = new FieldWriter();
        int type = switch (answer) {
            case LinkAnswer.Failed(var code, var message) -> {
                out.number(code.code());
                out.text(message);
                yield 1;
            }
            case LinkAnswer.Done() -> 2;
            case LinkAnswer.Plan(var sourceClusterId, var items) -> {
                out.text(sourceClusterId);
                out.list(items, item -> writeItem(out, item));
                yield 3;
            }
            case LinkAnswer.Statuses(var links) -> {
                out.list(links, link -> LinkStatusCodec.writeLink(out, link));
                yield 4;
            }
            case LinkAnswer.Verified step -> {
                out.number(step.nextOffset());
                out.number(step.endOffset());
                out.number(step.records());
                out.number(step.skipped());
                out.list(step.differences(), out::text);
                yield 5;
            }
            case LinkAnswer.Checked(var differences) -> {
                out.list(differences, difference -> writeDifference(out, difference));
                yield 6;
            }
            case LinkAnswer.Left(var uncopied) -> {
                out.list(uncopied, each -> {
                    out.text(each.subject());
                    out.text(each.text());
                    out.number(each.count());
                });
                yield 7;
            }
        };
        return ANSWER.encode(type, out);
    }

    /// @throws UnreadableRecordException when the bytes are invalid, or were sent by a newer release
    public static LinkAnswer decodeAnswer(ByteBuffer bytes) {
        return ANSWER.decode(bytes, (type, in) -> switch (type) {
            case 1 -> new LinkAnswer.Failed(Errors.forCode((short) in.number()), in.text());
            case 2 -> new LinkAnswer.Done();
            case 3 -> new LinkAnswer.Plan(in.text(), in.list(() -> readItem(in)));
            case 4 -> new LinkAnswer.Statuses(in.list(() -> LinkStatusCodec.readLink(in)));
            case 5 ->
                new LinkAnswer.Verified(
                        in.longNumber(), in.longNumber(), in.longNumber(), in.longNumber(), in.list(in::text));
            case 6 ->
                new LinkAnswer.Checked(
                        in.list(() -> new Difference(in.choice(DIFFERENCES), in.text(), in.text(), in.text())));
            case 7 -> new LinkAnswer.Left(in.list(() -> new Uncopied(in.text(), in.text(), in.longNumber())));
            default -> throw ANSWER.unknownTypeError(type);
        });
    }

    private static void writeDifference(FieldWriter out, Difference difference) {
        out.choice(difference.kind(), DIFFERENCES);
        out.text(difference.name());
        out.text(difference.reason());
        out.text(difference.remedy());
    }

    private static void writeItem(FieldWriter out, PlanItem item) {
        out.choice(item.kind(), KINDS);
        out.text(item.name());
        out.text(item.localName());
        out.flag(item.isCopied());
        out.text(item.note());
    }

    private static PlanItem readItem(FieldReader in) {
        return new PlanItem(in.choice(KINDS), in.text(), in.text(), in.flag(), in.text());
    }
}
