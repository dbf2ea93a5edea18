package io.millrace.sim.cluster;

import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/// Gives a [Site] the faults and the checks of a single simulated cluster. Wall clocks do not jump.
public final class SiteFaults {

    private final Site site;
    private final InvariantChecker checker;
    private final Nemesis nemesis;

    /// To be created before any node starts.
    public SiteFaults(Site site, InvariantChecker.@Nullable Listener listener, SplittableRandom random) {
        this.site = site;
        checker = new InvariantChecker(site.nodes());
        if (listener != null) checker.setListener(listener);
        site.simulation().setObserver(checker);
        nemesis = new Nemesis(site.simulation(), site.nodes(), checker, random, false, true);
    }

    /// From now on, nodes that are down start again after a while.
    public void startRestarts() {
        nemesis.restartStopped();
    }

    public void startFaults() {
        nemesis.startFaults();
    }

    /// Takes the power from all nodes, or lets them start again.
    public void setDown(boolean isDown) {
        nemesis.setSiteDown(isDown);
    }

    public void heal() {
        nemesis.healAll();
    }

    /// See [UncleanElections].
    public void electIfNeeded() {
        UncleanElections.startIfNeeded(site.nodes(), checker);
    }

    /// Whether all replicas are in sync and equal, and no transaction is open.
    public boolean hasRecovered() {
        return site.isReady() && checker.hasRecovered();
    }

    /// Describes the partitions that have not recovered.
    @Override
    public String toString() {
        return site + ": " + checker;
    }
}
