package io.millrace.sim.workload.txn;

import io.millrace.sim.InvariantViolation;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Checks that a transactional id has one owner: once a producer has initialised it, requests of earlier owners
/// must fail (T4).
public final class TransactionalIdOwner {

    /// The ownership of a producer.
    ///
    /// @param requestNumber the number of its InitProducerId request
    /// @param requestNs     when that was sent
    /// @param responseNs    when the response arrived
    record Grant(int requestNumber, long requestNs, long responseNs) {}

    /// The grant of a producer that is not initialised.
    static final Grant NONE = new Grant(0, Long.MIN_VALUE, Long.MAX_VALUE);

    private final String id;
    private final List<Grant> grants = new ArrayList<>();

    /// InitProducerId requests without a response: they may still be executed.
    private final Set<Integer> unanswered = new HashSet<>();

    private int requestCount;

    /// @param id the transactional id
    public TransactionalIdOwner(String id) {
        this.id = id;
    }

    String id() {
        return id;
    }

    /// A producer sends InitProducerId; returns the number of the request.
    int onRequest() {
        unanswered.add(++requestCount);
        return requestCount;
    }

    void onResponse(int requestNumber) {
        unanswered.remove(requestNumber);
    }

    Grant onGranted(int requestNumber, long requestNs, long nowNs) {
        var grant = new Grant(requestNumber, requestNs, nowNs);
        grants.add(grant);
        return grant;
    }

    /// Whether another producer certainly owns the id: it sent its request after this one had its response, and
    /// got a response too.
    boolean isReplaced(Grant grant) {
        return grants.stream().anyMatch(other -> other.requestNs() > grant.responseNs());
    }

    /// Whether this producer certainly still owns the id: all other requests were answered before its own was
    /// sent.
    boolean isCertainOwner(Grant grant) {
        return unanswered.isEmpty()
                && grant.requestNumber() == requestCount
                && grants.stream().allMatch(other -> other.equals(grant) || other.responseNs() < grant.requestNs());
    }

    /// A request of a producer has succeeded.
    ///
    /// @param wasReplaced the result of [#isReplaced] when the request was sent
    void checkSuccess(boolean wasReplaced, Object what) {
        if (wasReplaced)
            throw new InvariantViolation(
                    "T4", "a fenced producer of transactional id %s succeeded with %s".formatted(id, what));
    }
}
