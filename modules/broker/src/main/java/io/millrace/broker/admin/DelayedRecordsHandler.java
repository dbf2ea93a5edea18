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
import java.util.function.Function;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Answers a [DelayedRecordsOperation]: counts, lists and purges delayed records.
public record DelayedRecordsHandler(DelayedQueries queries, SafeDeletions deletions) {

    public Promise<Reply<DelayedAnswer>> answer(RequestContext context, DelayedRecordsOperation.Question question) {
        return run(context, question)
                .map(answer -> answer instanceof DelayedAnswer.Failed(var code, var reason)
                        ? Reply.refused(code, reason)
                        : Reply.of(answer));
    }

    private Promise<DelayedAnswer> run(RequestContext context, DelayedRecordsOperation.Question question) {
        var shard = context.shard();
        if (!(question.query() instanceof DelayedQuery.Purge(boolean needsBackup))
                || question.log() != DelayedRecordsOperation.ALL_LOGS) return queries.answer(shard, question);
        if (!needsBackup || !deletions.keeps(shard.image(), question.topic())) return purge(shard, question, null);
        // without records there is nothing to undo
        var count = new DelayedRecordsOperation.Question(
                question.topic(), question.topicId(), question.log(), new DelayedQuery.Count());
        boolean maySeeReason = DeleteTopicsHandler.maySeeProblems(context);
        Function<String, DelayedAnswer> refusal = reason -> new DelayedAnswer.Failed(
                Errors.POLICY_VIOLATION, maySeeReason ? reason : DeleteTopicsHandler.HIDDEN_PROBLEM);
        return queries.answer(shard, count)
                .flatMap(answer -> answer instanceof DelayedAnswer.Counted counted
                        ? purge(shard, question, counted.records() == 0 ? null : refusal)
                        : Promise.completed(answer));
    }

    private Promise<DelayedAnswer> purge(
            Shard shard,
            DelayedRecordsOperation.Question question,
            @Nullable Function<String, DelayedAnswer> ifUnsaved) {
        return deletions.purgeDelayed(
                shard,
                question.topic(),
                () -> queries.answer(shard, question),
                ifUnsaved,
                new DelayedAnswer.Failed(Errors.NOT_CONTROLLER, "the controller is not available, try again"));
    }
}
