package io.millrace.quorum.ratis;

import io.millrace.quorum.log.FirstElection;
import io.millrace.quorum.log.SkippedTerms;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Applies the rule of [FirstElection] to the pre-votes that Ratis gets.
///
/// The threads of Ratis and of [RatisStorage] share the lock.
final class RatisFirstElection {

    private static final Logger LOG = LoggerFactory.getLogger(RatisFirstElection.class);

    private final FirstElection rule;
    private final Supplier<List<Integer>> voters;

    /// The other voters whose latest pre-vote was for this voter, or who are behind it.
    private final Set<Integer> supporters = new TreeSet<>();

    private boolean hasHadLeader;

    /// @param voters the current voters, including this node; empty if unknown
    RatisFirstElection(Duration wait, Supplier<List<Integer>> voters) {
        this.rule = new FirstElection(wait);
        this.voters = voters;
    }

    /// This voter leads or follows.
    synchronized void onLeader() {
        hasHadLeader = true;
    }

    /// The response of `node` as Ratis has to see it: unchanged, or a refusal. Ratis takes over a later term from
    /// a refusal, and then tries again.
    RequestVoteReplyProto onResponse(int node, RequestVoteRequestProto request, RequestVoteReplyProto response) {
        int voterCount = voters.get().size();
        long term = request.getCandidateTerm();
        synchronized (this) {
            if (hasHadLeader || !request.getPreVote()) return response;
            if (!response.getServerReply().getSuccess()) {
                if (isBehind(response, request)) supporters.add(node);
                else supporters.remove(node);
                return response;
            }
            supporters.add(node);
            long lastTerm = request.getCandidateLastEntry().getTerm();
            return switch (rule.onVotes(supporters.size() + 1, voterCount, lastTerm, term, System.nanoTime())) {
                case ELECT -> response;
                case WAIT -> refusal(response, response.getTerm());
                case SKIP_TERMS -> {
                    LOG.warn(
                            "electing a controller with nodes {} only: the other voters have not started in time",
                            supporters);
                    yield refusal(response, SkippedTerms.after(term, System.currentTimeMillis()));
                }
            };
        }
    }

    /// A voter with an older disk refuses a candidate that has got its vote since then. The candidate need not
    /// wait for that voter, and must not: together with former voters, it could be elected first.
    private static boolean isBehind(RequestVoteReplyProto response, RequestVoteRequestProto request) {
        return response.getLastEntry().getTerm() > 0
                && response.getTerm() <= request.getCandidateTerm()
                && TermIndex.valueOf(response.getLastEntry())
                                .compareTo(TermIndex.valueOf(request.getCandidateLastEntry()))
                        < 0;
    }

    private static RequestVoteReplyProto refusal(RequestVoteReplyProto response, long term) {
        var refused = response.getServerReply().toBuilder().setSuccess(false);
        return response.toBuilder().setServerReply(refused).setTerm(term).build();
    }
}
