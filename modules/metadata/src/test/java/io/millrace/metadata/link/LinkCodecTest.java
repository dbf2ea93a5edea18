package io.millrace.metadata.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.millrace.metadata.layout.UnreadableRecordException;
import io.millrace.model.link.CutTransaction;
import io.millrace.model.link.Difference;
import io.millrace.model.link.Lag;
import io.millrace.model.link.LinkAnswer;
import io.millrace.model.link.LinkRequest;
import io.millrace.model.link.LinkSpec;
import io.millrace.model.link.LinkStatus;
import io.millrace.model.link.MirrorState;
import io.millrace.model.link.MirrorStatus;
import io.millrace.model.link.NamePatterns;
import io.millrace.model.link.PartitionStatus;
import io.millrace.model.link.PlanItem;
import io.millrace.model.link.SourceConfig;
import io.millrace.model.link.Trouble;
import io.millrace.model.link.Uncopied;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class LinkCodecTest {

    private static final NamePatterns TOPICS = new NamePatterns(List.of("a*", "b"), List.of("a?"));
    private static final SourceConfig CONFIG = new SourceConfig(new TreeMap<>(Map.of("username", "ann")));
    private static final LinkSpec SPEC = new LinkSpec(
            "east:9092", TOPICS, "east.", NamePatterns.ALL, true, false, 7, 1L << 40, new TreeMap<>(Map.of("k", "v")));

    @Test
    void everyRequestIsReadAsItWasWritten() {
        var requests = List.of(
                new LinkRequest.Create("l", SPEC, CONFIG, true),
                new LinkRequest.Alter("l", SPEC, CONFIG),
                new LinkRequest.Alter("l", SPEC, null),
                new LinkRequest.Describe("l"),
                new LinkRequest.Describe(null),
                new LinkRequest.Pause("l"),
                new LinkRequest.FindUncopied("l", TOPICS),
                new LinkRequest.FindUncopied("l", null),
                new LinkRequest.Check("l"),
                new LinkRequest.Check("l", SPEC, CONFIG),
                new LinkRequest.Resume("l", TOPICS, LinkRequest.Repair.TRUNCATE),
                new LinkRequest.Delete("l"),
                new LinkRequest.Forward("l", true),
                new LinkRequest.Promote("l", TOPICS, 60_000),
                new LinkRequest.Failover("l", TOPICS),
                new LinkRequest.Reverse("l", "west:9092", CONFIG, TOPICS, false),
                new LinkRequest.Verify("l", "a", 3, 1L << 40),
                new LinkRequest.Unfence(TOPICS, true));

        assertEquals(
                LinkRequest.class.getPermittedSubclasses().length,
                requests.stream().map(Object::getClass).distinct().count());
        for (var request : requests)
            assertEquals(request, LinkCodec.decodeRequest(ByteBuffer.wrap(LinkCodec.encode(request))));
    }

    @Test
    void everyAnswerIsReadAsItWasWritten() {
        var trouble = new Trouble("a gap", "skip it");
        var partitions = List.of(
                new PartitionStatus(PartitionStatus.State.COPYING, 1, 2, 3, new Lag(4, 5), null, List.of()),
                new PartitionStatus(
                        PartitionStatus.State.STOPPED, -1, -1, -1, null, trouble, List.of(new CutTransaction(6, 7))));
        var mirrors = List.of(new MirrorStatus("east.a", "a", MirrorState.HOLDING, "saved", partitions));
        var link = new LinkStatus("l", SPEC, "id", LinkStatus.State.PAUSED, null, "waits", List.of(trouble), mirrors);
        var answers = List.of(
                new LinkAnswer.Failed(Errors.RESOURCE_NOT_FOUND, "no link"),
                new LinkAnswer.Done(),
                new LinkAnswer.Left(List.of(Uncopied.records("topic a", 3), Uncopied.unknown("l", "no answer"))),
                new LinkAnswer.Checked(List.of(new Difference(Difference.Kind.GROUP, "g", "stale", "delete it"))),
                new LinkAnswer.Plan("id", List.of(PlanItem.copied(PlanItem.Kind.VIEW, "a", "east.a", "note"))),
                new LinkAnswer.Statuses(List.of(link)),
                new LinkAnswer.Verified(1, 2, 3, 4, List.of("offset 5")));

        assertEquals(
                LinkAnswer.class.getPermittedSubclasses().length,
                answers.stream().map(Object::getClass).distinct().count());
        for (var answer : answers)
            assertEquals(answer, LinkCodec.decodeAnswer(ByteBuffer.wrap(LinkCodec.encode(answer))));
    }

    @Test
    void aRequestThatIsCutShortIsRefused() {
        byte[] bytes = LinkCodec.encode(new LinkRequest.Create("l", SPEC, CONFIG, true));

        for (int length = 0; length < bytes.length; length++) {
            var cut = ByteBuffer.wrap(bytes, 0, length);
            assertThrows(UnreadableRecordException.class, () -> LinkCodec.decodeRequest(cut));
        }
    }
}
