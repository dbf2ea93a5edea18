package io.millrace.checker;

import static io.millrace.checker.TestHistory.OTHER_READER;
import static io.millrace.checker.TestHistory.PROBE;
import static io.millrace.checker.TestHistory.READER;
import static io.millrace.checker.TestHistory.WRITER;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Map;
import org.junit.jupiter.api.Test;

/// Tests each anomaly with the shortest history that contains it, and similar histories that are valid.
class CheckerTest {

    private final TestHistory history = new TestHistory();

    @Test
    void findsNothingWhenAcknowledgedRecordsAreThere() {
        history.sentAndAcked(0, 0, 0)
                .sentAndAcked(1, 0, 1)
                .positionSet(READER, 0, 0)
                .read(READER, 0, 0, 0)
                .read(READER, 1, 0, 1);
        history.finalRecords(0, 1);
        assertFinds(Map.of());
    }

    @Test
    void aMissingAcknowledgedRecordIsLost() {
        history.sentAndAcked(0, 0, 0).sentAndAcked(1, 0, 1).finalRecords(0);
        assertFinds(Map.of(Anomaly.LOST, 1));
        assertEquals(
                "    partition 0: record 1/1, acknowledged at 0.005 s",
                history.lines().get(1));
    }

    @Test
    void aRecordDeletedByRetentionIsNotLost() {
        history.sentAndAcked(0, 0, 0)
                .sentAndAcked(1, 0, 1)
                .sentAndAcked(2, 0, 2)
                .positionSet(READER, 0, 0);
        history.read(READER, 0, 0, 0).kept(RecordId.of(WRITER, 2), 0, 2);
        history.add(READER, new Event.EndReached(history.now(), 0, 3))
                .add(READER, new Event.MayBeDeleted(history.now(), 0, 0, 2));
        assertFinds(Map.of());
    }

    /// The leader had compacted its log when the consumer read it. The leader after the test has not.
    @Test
    void aConsumerMaySkipRecordsThatMayBeDeleted() {
        history.sentAndAcked(0, 0, 0)
                .sentAndAcked(1, 0, 1)
                .positionSet(READER, 0, 0)
                .read(READER, 1, 0, 1)
                .finalRecords(0, 1);
        history.add(READER, new Event.MayBeDeleted(history.now(), 0, 0, 1));
        assertFinds(Map.of());
    }

    @Test
    void aMissingRecordThatRetentionKeepsIsLost() {
        history.sentAndAcked(0, 0, 0)
                .sentAndAcked(1, 0, 1)
                .sentAndAcked(2, 0, 2)
                .kept(RecordId.of(WRITER, 2), 0, 2);
        history.add(READER, new Event.EndReached(history.now(), 0, 3))
                .add(READER, new Event.MayBeDeleted(history.now(), 0, 0, 1));
        assertFinds(Map.of(Anomaly.LOST, 1));
    }

    @Test
    void aRecordWithoutAResponseMayBeThereOrNot() {
        history.sent(0, 0).sent(1, 0).sentAndAcked(2, 0, 1).finalRecords(1, 2);
        assertFinds(Map.of());
    }

    @Test
    void nothingIsLostFromAPartitionThatWasNotReadToItsEnd() {
        history.sentAndAcked(0, 0, 0).sentAndAcked(1, 0, 1).kept(RecordId.of(WRITER, 0), 0, 0);
        assertFinds(Map.of());
    }

    @Test
    void anAcknowledgementWithoutAnOffsetCounts() {
        history.sentAndAcked(0, 0, -1).sentAndAcked(1, 0, -1).finalRecords(0);
        assertFinds(Map.of(Anomaly.LOST, 1));
    }

    @Test
    void aRecordThatIsThereTwiceIsADuplicate() {
        history.sentAndAcked(0, 0, 0).sentAndAcked(1, 0, 1).finalRecords(0, 1, 0);
        assertFinds(Map.of(Anomaly.DUPLICATE, 1));
    }

    @Test
    void aProducerThatHasGivenUpARecordMayRepeatOthersOfThePartition() {
        history.sent(0, 0).sentAndAcked(1, 0, 1).finalRecords(0, 1, 1);
        assertFinds(Map.of());
    }

    @Test
    void aProducerThatIsNotIdempotentMayRepeatAndOvertakeItself() {
        for (int sequence = 0; sequence < 2; sequence++) {
            history.add(TestHistory.CLIENT, new Event.Sent(history.now(), 0, RecordId.of(PROBE, sequence)));
        }
        history.kept(RecordId.of(PROBE, 1), 0, 0)
                .kept(RecordId.of(PROBE, 0), 0, 1)
                .kept(RecordId.of(PROBE, 1), 0, 2);
        assertFinds(Map.of());
    }

    @Test
    void aRecordAfterALaterOneOfItsProducerIsOutOfOrder() {
        history.sentAndAcked(0, 0, 1).sentAndAcked(1, 0, 0).finalRecords(1, 0);
        assertFinds(Map.of(Anomaly.REORDERED, 1));
    }

    @Test
    void orderIsPromisedWithinAPartitionOnly() {
        history.sentAndAcked(0, 1, 0).sentAndAcked(1, 0, 0).sentAndAcked(2, 1, 1);
        history.kept(RecordId.of(WRITER, 0), 1, 0)
                .kept(RecordId.of(WRITER, 2), 1, 1)
                .finalRecords(1);
        assertFinds(Map.of());
    }

    @Test
    void twoReadersMustSeeTheSameRecordAtAnOffset() {
        history.sent(0, 0).sent(1, 0);
        history.positionSet(READER, 0, 0).read(READER, 0, 0, 0);
        history.positionSet(OTHER_READER, 0, 0).read(OTHER_READER, 1, 0, 0);
        assertFinds(Map.of(Anomaly.TWO_AT_ONE_OFFSET, 1));
    }

    @Test
    void aRecordThatWasReadMustNotBeReplaced() {
        history.sent(0, 0)
                .sent(1, 0)
                .positionSet(READER, 0, 0)
                .read(READER, 0, 0, 0)
                .finalRecords(1);
        assertFinds(Map.of(Anomaly.TWO_AT_ONE_OFFSET, 1));
    }

    @Test
    void theOffsetOfAnAcknowledgementMustBeRight() {
        history.sentAndAcked(0, 0, 0).sentAndAcked(1, 0, 0).finalRecords(0, 1);
        assertFinds(Map.of(Anomaly.TWO_AT_ONE_OFFSET, 1));
    }

    @Test
    void aRecordThatWasReadMustNotDisappearEvenIfUnacknowledged() {
        history.sent(0, 0).positionSet(READER, 0, 0).read(READER, 0, 0, 0).finalRecords();
        assertFinds(Map.of(Anomaly.VANISHED, 1));
    }

    @Test
    void aRecordMustNotMove() {
        history.sentAndAcked(0, 0, 3).finalRecords(0);
        assertFinds(Map.of(Anomaly.VANISHED, 1));
    }

    @Test
    void aRecordThatNoProducerSentIsForeign() {
        history.sent(0, 0)
                .kept(RecordId.of(WRITER, 1), 0, 0)
                .kept(RecordId.of(7, 0), 0, 1)
                .kept(RecordId.FOREIGN, 0, 2);
        history.kept(RecordId.of(WRITER, 0), 1, 0); // in another partition than it was sent to
        assertFinds(Map.of(Anomaly.FOREIGN, 4));
    }

    @Test
    void aRefusedRecordMustNotAppearLater() {
        history.sent(0, 0).refused(0, 0).finalRecords(0);
        assertFinds(Map.of(Anomaly.REFUSED_AND_THERE, 1));
    }

    @Test
    void aRecordMustNotBeRefusedAfterItWasRead() {
        history.sent(0, 0).positionSet(READER, 0, 0).read(READER, 0, 0, 0).refused(0, 0);
        assertFinds(Map.of(Anomaly.REFUSED_AND_THERE, 1));
    }

    @Test
    void aRefusedRecordMayBeMissing() {
        history.sent(0, 0).refused(0, 0).sentAndAcked(1, 0, 0).finalRecords(1);
        assertFinds(Map.of());
    }

    @Test
    void aConsumerMustNotGoBack() {
        history.sentAndAcked(0, 0, 0).sentAndAcked(1, 0, 1);
        history.positionSet(READER, 0, 0)
                .read(READER, 0, 0, 0)
                .read(READER, 1, 0, 1)
                .read(READER, 0, 0, 0);
        assertFinds(Map.of(Anomaly.READ_AGAIN, 1));
    }

    @Test
    void aConsumerMayReadAgainAfterASeek() {
        history.sentAndAcked(0, 0, 0).positionSet(READER, 0, 0).read(READER, 0, 0, 0);
        history.positionSet(READER, 0, 0).read(READER, 0, 0, 0);
        assertFinds(Map.of());
    }

    @Test
    void aConsumerMustNotSkipRecords() {
        history.sentAndAcked(0, 0, 0).sentAndAcked(1, 0, 1).sentAndAcked(2, 0, 2);
        history.positionSet(READER, 0, 0)
                .read(READER, 0, 0, 0)
                .read(READER, 2, 0, 2)
                .finalRecords(0, 1, 2);
        assertFinds(Map.of(Anomaly.SKIPPED, 1));
    }

    @Test
    void anOffsetWithoutARecordMayBeSkipped() {
        history.sentAndAcked(0, 0, 0)
                .sentAndAcked(2 - 1, 0, 2)
                .positionSet(READER, 0, 0)
                .read(READER, 0, 0, 0)
                .read(READER, 1, 0, 2);
        history.kept(RecordId.of(WRITER, 0), 0, 0).kept(RecordId.of(WRITER, 1), 0, 2);
        history.add(READER, new Event.EndReached(history.now(), 0, 3));
        assertFinds(Map.of());
    }

    @Test
    void theEndOfAPartitionMustNotGoBackForOneClient() {
        history.watermark(READER, 0, 5)
                .watermark(READER, 0, 5)
                .watermark(READER, 0, 4)
                .watermark(READER, 1, 0);
        assertFinds(Map.of(Anomaly.WATERMARK_BACK, 1));
    }

    @Test
    void twoClientsMaySeeDifferentEnds() {
        history.watermark(READER, 0, 5).watermark(OTHER_READER, 0, 4);
        assertFinds(Map.of());
    }

    @Test
    void aConsumerMustNotGetOffsetOutOfRange() {
        history.add(READER, new Event.OutOfRange(history.now(), 0, 12));
        assertFinds(Map.of(Anomaly.OUT_OF_RANGE, 1));
    }

    @Test
    void aGroupResumesAtItsCommittedOffset() {
        groupHasRead(2).committed(READER, 0, 2).positionSet(OTHER_READER, 0, -1).read(OTHER_READER, 2, 0, 2);
        assertFinds(Map.of());
    }

    @Test
    void aGroupMustNotLoseItsCommittedOffset() {
        groupHasRead(2).committed(READER, 0, 2).positionSet(OTHER_READER, 0, -1).read(OTHER_READER, 1, 0, 1);
        assertFinds(Map.of(Anomaly.COMMIT_LOST, 1));
    }

    @Test
    void aGroupMustNotResumeAfterItsCommittedOffset() {
        groupHasRead(1).committed(READER, 0, 1).positionSet(OTHER_READER, 0, -1).read(OTHER_READER, 2, 0, 2);
        assertFinds(Map.of(Anomaly.COMMIT_AHEAD, 1));
    }

    @Test
    void aCommitWithoutAResponseMayCountOrNot() {
        groupHasRead(2).committed(READER, 0, 1).committing(READER, 0, 2);
        history.positionSet(OTHER_READER, 0, -1).read(OTHER_READER, 1, 0, 1);
        history.positionSet(OTHER_READER, 0, -1).read(OTHER_READER, 2, 0, 2);
        assertFinds(Map.of());
    }

    /// Three records, of which a group member has read the first `count`.
    private TestHistory groupHasRead(int count) {
        history.sentAndAcked(0, 0, 0)
                .sentAndAcked(1, 0, 1)
                .sentAndAcked(2, 0, 2)
                .positionSet(READER, 0, -1);
        for (int i = 0; i < count; i++) history.read(READER, i, 0, i);
        return history;
    }

    private void assertFinds(Map<Anomaly, Integer> expected) {
        assertEquals(expected, history.findings(), () -> String.join("\n", history.lines()));
    }
}
