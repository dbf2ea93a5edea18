package io.millrace.sim.rollback;

import io.millrace.model.link.LinkRequest;
import io.millrace.model.link.LinkSpec;
import io.millrace.model.link.NamePatterns;
import io.millrace.model.link.SourceConfig;
import io.millrace.sim.InvariantViolation;
import io.millrace.sim.client.Outcome;
import io.millrace.sim.client.PartitionContents;
import io.millrace.sim.client.SiteAdmin;
import io.millrace.sim.client.SiteClient;
import io.millrace.sim.cluster.Site;
import io.millrace.sim.host.Timeline;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import org.apache.kafka.common.IsolationLevel;

/// Another cluster, which mirrors [Operator#ORDERS] while the disks of its source go back.
final class MirrorSite {

    private static final String LINK = "link";
    private static final int PATIENCE_MS = 5_000;

    private final Timeline timeline;
    private final SiteClient source;
    private final SiteAdmin admin;

    /// Runs no events.
    MirrorSite(Site sourceSite, SplittableRandom random) {
        var site = new Site(sourceSite.simulation().newSite(random.split()), 1, 1, Map.of(), random.split());
        this.timeline = new Timeline(site.simulation().eventQueue());
        this.source = new SiteClient(sourceSite, PATIENCE_MS);
        this.admin = new SiteAdmin(new SiteClient(site, PATIENCE_MS));
        site.start();
        create(site, LinkSpec.of(sourceSite.bootstrap(), new NamePatterns(List.of(Operator.ORDERS), List.of()), ""));
    }

    private void create(Site site, LinkSpec spec) {
        if (site.image().links().all().isEmpty())
            admin.link(new LinkRequest.Create(LINK, spec, SourceConfig.NONE, false))
                    .thenAccept(_ -> timeline.schedule(500, () -> create(site, spec)));
    }

    /// The link must have noticed what its source has lost, so that `link resume --truncate` makes both equal (H6).
    void check() {
        boolean areEqual = timeline.runUntil(60_000, () -> {
            timeline.await(admin.link(new LinkRequest.Resume(LINK, NamePatterns.ALL, LinkRequest.Repair.TRUNCATE)));
            timeline.runFor(2_000);
            var mirrored = read(admin.client());
            return mirrored.isOk() && mirrored.equals(read(source));
        });
        if (!areEqual)
            throw new InvariantViolation(
                    "H6", "the mirror has %s, and its source %s".formatted(read(admin.client()), read(source)));
    }

    private Outcome<NavigableMap<Long, String>> read(SiteClient client) {
        return timeline.await(PartitionContents.read(client, Operator.ORDERS, 0, IsolationLevel.READ_COMMITTED))
                .map(PartitionContents::records);
    }
}
