package io.millrace.quorum.ratis;

import io.millrace.quorum.SkippedTerms;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Lets a voter that has had no leader since its start wait for the pre-votes of all voters. A majority proves
/// nothing if one of its disks is restored from a snapshot, whereas a unanimous vote elects the best of all logs.
/// After the waiting time a majority is enough, with [SkippedTerms].
///
/// The threads of Ratis and of [RatisStorage] share the lock.
final class RatisFirstElection {

    private static final Logger LOG = LoggerFactory.getLogger(RatisFirstElection.class);

    private final Duration wait;
    private final Supplier<List<Integer>> voters;

    /// The other voters whose latest pre-vote was for this voter.
    private final Set<Integer> supporters = new TreeSet<>();

    private @Nullable Long majoritySinceNs;
    private boolean hasHadLeader;

    /// @param voters the current voters, including this node; empty if unknown
    RatisFirstElection(Duration wait, Supplier<List<Integer>> voters) {
        this.wait = wait;
        this.voters = voters;
    }

    /// This voter leads or follows.
    synchronized void onLeader() {
        hasHadLeader = true;
    }

    /// The response of `node` as Ratis has to see it: unchanged, or a refusal. Ratis takes over a later term from a
    /// refusal, and then tries again.
    RequestVoteReplyProto onResponse(int node, RequestVoteRequestProto request, RequestVoteReplyProto response) {
        int voterCount = voters.get().size();
        long term = request.getCandidateTerm();
        synchronized (this) {
            if (hasHadLeader || !request.getPreVote()) return response;
            if (!response.getServerReply().getSuccess()) {
                supporters.remove(node);
                return response;
            }
            supporters.add(node);
            int votes = supporters.size() + 1;
            if (voterCount == 0) return refusal(response, response.getTerm());
            if (votes >= voterCount) return response;
            if (votes <= voterCount / 2 || !hasWaited()) return refusal(response, response.getTerm());
            if (SkippedTerms.areBetween(request.getCandidateLastEntry().getTerm(), term)) return response;
            LOG.warn("electing a controller with nodes {} only: the other voters have not started in time", supporters);
            return refusal(response, SkippedTerms.after(term, System.currentTimeMillis()));
        }
    }

    private boolean hasWaited() {
        if (majoritySinceNs == null) {
            majoritySinceNs = System.nanoTime();
            LOG.info("the first election waits for the other voters, for up to {} ms", wait.toMillis());
        }
        return Duration.ofNanos(System.nanoTime() - majoritySinceNs).compareTo(wait) >= 0;
    }

    private static RequestVoteReplyProto refusal(RequestVoteReplyProto response, long term) {
        var refused = response.getServerReply().toBuilder().setSuccess(false);
        return response.toBuilder().setServerReply(refused).setTerm(term).build();
    }
}
