package io.millrace.sim.link;

import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.model.link.Lag;
import io.millrace.model.link.LinkAnswer;
import io.millrace.model.link.LinkRequest;
import io.millrace.model.link.LinkRequest.Failover;
import io.millrace.model.link.LinkRequest.Pause;
import io.millrace.model.link.LinkRequest.Promote;
import io.millrace.model.link.LinkRequest.Repair;
import io.millrace.model.link.LinkRequest.Resume;
import io.millrace.model.link.LinkSpec;
import io.millrace.model.link.LinkStatus;
import io.millrace.model.link.MirrorStatus;
import io.millrace.model.link.NamePatterns;
import io.millrace.model.link.PartitionStatus;
import io.millrace.model.link.SourceConfig;
import io.millrace.model.link.Trouble;
import io.millrace.sim.cluster.TestSite;
import io.millrace.sim.cluster.TestSites;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;

/// A link named `l` between two clusters of [TestSites], and the steps of an operator. Each step waits for its
/// end.
record TestLink(TestSites sites, TestSite source, TestSite destination) {

    static final String NAME = "l";

    /// Creates the link for all topics, and waits until it has copied them.
    TestLink create() {
        destination.link(NAME, source, "");
        awaitCurrent();
        return this;
    }

    LinkSpec spec(boolean copiesAcls, long startMs, long bytesPerSecond) {
        return new LinkSpec(
                source.site.bootstrap(),
                NamePatterns.ALL,
                "",
                NamePatterns.ALL,
                true,
                copiesAcls,
                startMs,
                bytesPerSecond,
                new TreeMap<>());
    }

    void create(LinkSpec spec) {
        destination.run(new LinkRequest.Create(NAME, spec, SourceConfig.NONE, false));
    }

    LinkStatus status() {
        return destination.status(NAME);
    }

    void awaitCurrent() {
        sites.runFor(600);
        sites.until(this::status, status -> Lag.NONE.equals(status.lag()));
    }

    void awaitSameBatches(String topic, int partition) {
        sites.untilEquals(source.batches(topic, partition), () -> destination.batches(topic, partition));
    }

    MirrorStatus mirror(String topic) {
        return status().mirrors().stream()
                .filter(mirror -> mirror.topic().equals(topic))
                .findFirst()
                .orElseThrow();
    }

    /// Waits until the first partition needs an operator.
    Trouble awaitStop(String topic) {
        var stopped = sites.until(
                () -> mirror(topic).partitions().getFirst(),
                partition -> partition.state() == PartitionStatus.State.STOPPED);
        assertNull(stopped.lag());
        return Objects.requireNonNull(stopped.trouble());
    }

    /// All steps of the comparison of the first partition.
    List<LinkAnswer.Verified> verify(String topic) {
        var steps = new ArrayList<LinkAnswer.Verified>();
        while (steps.isEmpty() || steps.getLast().nextOffset() < steps.getLast().endOffset())
            steps.add((LinkAnswer.Verified) destination.run(new LinkRequest.Verify(
                    NAME, topic, 0, steps.isEmpty() ? 0 : steps.getLast().nextOffset())));
        return steps;
    }

    void pause() {
        destination.run(new Pause(NAME));
    }

    void resume(Repair repair) {
        destination.run(new Resume(NAME, NamePatterns.ALL, repair));
    }

    void beginPromotion(long timeoutMs) {
        destination.run(new Promote(NAME, NamePatterns.ALL, timeoutMs));
    }

    void promote() {
        beginPromotion(30_000);
        awaitWritable();
    }

    void failOver() {
        destination.run(new Failover(NAME, NamePatterns.ALL));
        awaitWritable();
    }

    void awaitWritable() {
        sites.until(
                this::status,
                status -> status.mirrors().stream()
                        .flatMap(mirror -> mirror.partitions().stream())
                        .allMatch(partition -> partition.state() == PartitionStatus.State.WRITABLE));
    }

    LinkRequest reversal() {
        return new LinkRequest.Reverse(NAME, destination.site.bootstrap(), SourceConfig.NONE, NamePatterns.ALL, false);
    }

    /// Returns the link in the other direction, which is not copying yet.
    TestLink beginReversal() {
        source.run(reversal());
        return new TestLink(sites, /* source= */ destination, /* destination= */ source);
    }

    TestLink reverse() {
        var back = beginReversal();
        back.awaitCurrent();
        return back;
    }

    static void assertContains(String part, String text) {
        assertTrue(text.contains(part), text);
    }
}
