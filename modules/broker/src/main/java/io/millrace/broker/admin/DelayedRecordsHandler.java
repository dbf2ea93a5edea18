package io.millrace.broker.admin;

import io.millrace.model.Promise;
import io.millrace.model.delay.DelayedAnswer;
import io.millrace.model.delay.DelayedQuery;
import io.millrace.queue.delay.DelayedQueries;
import io.millrace.replica.Shard;
import io.millrace.request.RequestContext;
import io.millrace.tiering.report.SafeDeletions;
import io.millrace.wire.operation.DelayedRecordsOperation;
import io.millrace.wire.operation.Reply;
import org.apache.kafka.common.protocol.Errors;

/// Answers a [DelayedRecordsOperation]: counts, lists and purges delayed records.
public record DelayedRecordsHandler(DelayedQueries queries, SafeDeletions deletions) {

    public Promise<Reply<DelayedAnswer>> answer(RequestContext context, DelayedRecordsOperation.Question question) {
        return run(context.shard(), question)
                .map(answer -> answer instanceof DelayedAnswer.Failed(var code, var reason)
                        ? Reply.refused(code, reason)
                        : Reply.of(answer));
    }

    private Promise<DelayedAnswer> run(Shard shard, DelayedRecordsOperation.Question question) {
        if (!(question.query() instanceof DelayedQuery.Purge) || question.log() != DelayedRecordsOperation.ALL_LOGS)
            return queries.answer(shard, question);
        return deletions.purgeDelayed(
                shard,
                question.topic(),
                () -> queries.answer(shard, question),
                new DelayedAnswer.Failed(Errors.NOT_CONTROLLER, "the controller is not available, try again"));
    }
}
