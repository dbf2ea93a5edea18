package io.millrace.sim.workload.share;

import io.millrace.coordinator.delivery.AcknowledgeType;
import io.millrace.sim.InvariantViolation;
import java.util.ArrayList;
import java.util.List;

/// What the members of a share group saw of one record. Checks that one of them has it at a time (S1), and that it
/// is not delivered after its end was confirmed (S3).
///
/// Responses arrive late and in any order. But as long as one leader delivers a record, the number of each
/// delivery is higher than that of the one before.
final class SharedRecord {

    private static final long NEVER = Long.MAX_VALUE;

    private final String name;
    private final int maxDeliveries;
    private final List<ShareDelivery> deliveries = new ArrayList<>();

    /// When acceptances and rejections were sent that the leader has not refused.
    private final List<Long> finalRequestsNs = new ArrayList<>();

    private long finalSinceNs = NEVER;
    private long releasedNs = NEVER;
    private int releasedCount;

    /// @param name the record, for messages
    SharedRecord(String name, int maxDeliveries) {
        this.name = name;
        this.maxDeliveries = maxDeliveries;
    }

    /// A member has got the record.
    void onDelivered(ShareDelivery delivery) {
        if (delivery.count() > maxDeliveries) throw violation("S2", "is delivered too often: " + delivery);
        long requestNs = delivery.exchange().requestNs();
        if (requestNs > finalSinceNs) throw violation("S3", "is delivered after it was finished: " + delivery);
        if (requestNs > releasedNs && delivery.count() <= releasedCount)
            throw violation("S3", "is delivered as if delivery %d had not been: %s".formatted(releasedCount, delivery));
        for (var other : deliveries) {
            if (!other.exchange().hasSameLeader(delivery.exchange())) continue;
            if (other.count() < delivery.count()) checkOrder(other, delivery);
            else if (other.count() > delivery.count()) checkOrder(delivery, other);
            else throw violation("S1", "has two deliveries with one number: %s, and %s".formatted(other, delivery));
        }
        deliveries.add(delivery);
    }

    private void checkOrder(ShareDelivery earlier, ShareDelivery later) {
        if (earlier.isFinal()) throw violation("S3", "was finished by %s, and then came %s".formatted(earlier, later));
        if (earlier.isHeldAt(later.exchange().responseNs()))
            earlier.exchange()
                    .session()
                    .reportIfAlive(
                            violation("S1", "is still held after %s, and then came %s".formatted(earlier, later)));
    }

    /// A member sends an acknowledgement.
    void onAcknowledging(ShareAcknowledgement sent, SimShareSession session, long nowNs) {
        if (sent.type() == AcknowledgeType.RENEW) return;
        if (isDecision(sent)) finalRequestsNs.add(nowNs);
        for (var delivery : deliveries)
            if (delivery.exchange().session().member() == session.member()) delivery.onFinished(nowNs);
    }

    /// Whether the member finishes a record that it has got.
    private static boolean isDecision(ShareAcknowledgement sent) {
        if (sent.delivery() == null) return false;
        return sent.type() == AcknowledgeType.ACCEPT || sent.type() == AcknowledgeType.REJECT;
    }

    /// The leader has refused an acknowledgement.
    void onRefused(ShareAcknowledgement sent, ShareExchange exchange) {
        if (isDecision(sent)) finalRequestsNs.remove(exchange.requestNs());
    }

    /// The leader has confirmed an acknowledgement. For a record that was final already, this says nothing more.
    ///
    /// @param mayBeDeleted whether the record may be deleted, so that everybody can acknowledge it
    void onConfirmed(ShareAcknowledgement sent, ShareExchange exchange, boolean mayBeDeleted) {
        if (!mayBeDeleted) checkHolders(sent, exchange);
        if (sent.type() != AcknowledgeType.RELEASE && sent.type() != AcknowledgeType.RENEW)
            finalSinceNs = Math.min(finalSinceNs, exchange.responseNs());
        var delivery = sent.delivery();
        if (delivery == null || !delivery.isHeldDuring(exchange)) return;
        switch (sent.type()) {
            case ACCEPT, REJECT, GAP -> delivery.setFinal();
            case RELEASE -> onReleased(delivery.count(), exchange.responseNs());
            case RENEW -> delivery.onRenewed(exchange.requestNs());
        }
    }

    /// Nobody else may have the record.
    private void checkHolders(ShareAcknowledgement sent, ShareExchange exchange) {
        for (var other : deliveries) {
            boolean isOther =
                    other.exchange().session().member() != exchange.session().member();
            if (isOther
                    && other.exchange().hasSameLeader(exchange)
                    && other.exchange().responseNs() < exchange.requestNs()
                    && other.isHeldAt(exchange.responseNs()))
                other.exchange()
                        .session()
                        .reportIfAlive(violation(
                                "S1",
                                "was acknowledged by %s (%s), but has %s"
                                        .formatted(exchange.session(), sent.type(), other)));
        }
    }

    /// The last delivery without success ends the record.
    private void onReleased(int count, long nowNs) {
        if (count >= maxDeliveries) {
            finalSinceNs = Math.min(finalSinceNs, nowNs);
        } else if (count > releasedCount) {
            releasedCount = count;
            releasedNs = nowNs;
        }
    }

    /// Whether the record may have been final at `ns`: somebody has accepted or rejected it, or it was delivered
    /// too often.
    ///
    /// @param unseenDeliveries how many fetches may have got it whose responses did not arrive
    boolean mayBeFinalAt(long ns, long unseenDeliveries) {
        if (finalRequestsNs.stream().anyMatch(sentNs -> sentNs <= ns)) return true;
        long failed = deliveries.stream()
                .filter(delivery -> delivery.mayHaveFailedBy(ns))
                .count();
        return failed + unseenDeliveries >= maxDeliveries;
    }

    private InvariantViolation violation(String invariant, String what) {
        return new InvariantViolation(invariant, name + " " + what);
    }

    @Override
    public String toString() {
        return "%s, which had %s".formatted(name, deliveries);
    }
}
