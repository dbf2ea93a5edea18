package io.millrace.link.duty;

import io.millrace.link.bridge.Bridges;
import io.millrace.link.cluster.LocalCluster;
import io.millrace.link.cluster.SourceCluster;
import io.millrace.link.cluster.Sources;
import io.millrace.link.query.LinkReport;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Link;
import io.millrace.metadata.image.Node;
import io.millrace.model.Result;
import io.millrace.model.link.SourceConfig;
import io.millrace.model.link.Trouble;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Starts and stops the duties of the links that this node is responsible for.
public final class LinkDuties {

    private static final Logger LOG = LoggerFactory.getLogger(LinkDuties.class);

    /// Further troubles are only counted.
    private static final int MAX_TROUBLES = 100;

    /// @param link as it was when the duty began
    private record Running(Link link, Duty duty, LinkGauges gauges) {}

    private record BridgeDuty(Bridges.Running bridge) implements Duty {

        @Override
        public LinkReport.Findings findings() {
            var status = bridge.status();
            return new LinkReport.Findings(status.progress(), status.troubles(), status.lag());
        }

        @Override
        public void stop() {
            bridge.stop();
        }
    }

    /// For a link that is paused, or cannot start.
    private record Idle(LinkReport.Findings findings) implements Duty {}

    private final LocalCluster cluster;
    private final Sources sources;
    private final Map<Uuid, Running> running = new TreeMap<>();
    private final Supplier<Optional<Bridges>> bridges;
    private boolean isClosed;

    public LinkDuties(LocalCluster cluster, Sources sources, Supplier<Optional<Bridges>> bridges) {
        this.bridges = bridges;
        this.cluster = cluster;
        this.sources = sources;
    }

    /// The active broker with the highest hash for the link, so that few links move when a node comes or goes.
    static Optional<Integer> responsibleNode(ClusterImage image, Link link) {
        return image.brokers().stream()
                .filter(Node::isActive)
                .map(Node::id)
                .max(Comparator.comparingLong(
                        node -> (link.id().getLeastSignificantBits() + node) * 0x9E3779B97F4A7C15L));
    }

    public void onMetadataUpdate() {
        var image = cluster.image();
        for (var current : List.copyOf(running.values())) {
            var link = image.links().find(current.link().id()).orElse(null);
            if (link != null
                    && isResponsible(link)
                    && link.hasSameSettings(current.link())
                    && link.isPaused() == current.link().isPaused()) continue;
            running.remove(current.link().id());
            current.duty().stop();
            current.gauges().remove();
            if (link == null) onDeleted(current.link());
        }
        for (var link : image.links().all())
            if (isResponsible(link))
                running.computeIfAbsent(link.id(), _ -> start(link)).duty().onChanged(link);
    }

    private boolean isResponsible(Link link) {
        return !isClosed
                && (bridges().isPresent() || !link.spec().isBridge())
                && responsibleNode(cluster.image(), link).equals(Optional.of(cluster.nodeId()));
    }

    private Running start(Link link) {
        LOG.info(
                "this node is responsible for link {} from {}{}",
                link.name(),
                link.spec().from(),
                link.isPaused() ? ", which is paused" : "");
        var duty = link.isPaused() && !link.spec().isBridge()
                ? new Idle(new LinkReport.Findings("", List.of(), null))
                : link.spec().isBridge() ? startBridge(link) : startMirrors(link);
        return new Running(link, duty, new LinkGauges(cluster, link, duty));
    }

    private Duty startMirrors(Link link) {
        var opened = sources.open(link, cluster.loop());
        return opened instanceof Result.Success<SourceCluster> source
                ? new MirrorDuty(cluster, source.value(), link)
                : failed(opened);
    }

    private Duty startBridge(Link link) {
        var opened = sources.configOf(link);
        return opened instanceof Result.Success<SourceConfig> config
                ? new BridgeDuty(bridges().orElseThrow().start(link, config.value()))
                : failed(opened);
    }

    private static Duty failed(Result<?> failure) {
        return new Idle(LinkReport.Findings.of(Trouble.passing(failure.problem())));
    }

    private void onDeleted(Link link) {
        if (link.spec().isBridge()
                && bridges().isPresent()
                && sources.configOf(link) instanceof Result.Success<SourceConfig> config)
            bridges().orElseThrow().onDeleted(link, config.value());
    }

    /// Empty findings if this node has not begun the duty yet.
    public LinkReport.Findings findings(Uuid link) {
        var current = running.get(link);
        if (current == null) return new LinkReport.Findings("", List.of(), null);
        var all = current.duty().findings();
        if (all.troubles().size() <= MAX_TROUBLES) return all;
        var first = all.troubles().stream()
                .sorted(Comparator.comparing(trouble -> trouble.uncopiedTopic().isEmpty()))
                .limit(MAX_TROUBLES)
                .collect(Collectors.toCollection(ArrayList::new));
        first.add(Trouble.passing(
                "%d further troubles are not listed".formatted(all.troubles().size() - MAX_TROUBLES)));
        return new LinkReport.Findings(all.progress(), first, all.lag());
    }

    /// Empty until the node has started completely.
    public Optional<Bridges> bridges() {
        return bridges.get();
    }

    public void close() {
        isClosed = true;
        onMetadataUpdate();
    }
}
