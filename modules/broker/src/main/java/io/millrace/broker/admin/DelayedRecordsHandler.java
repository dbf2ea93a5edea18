package io.millrace.broker.admin;

import io.millrace.model.Promise;
import io.millrace.model.access.Operation;
import io.millrace.model.delay.DelayedAnswer;
import io.millrace.model.delay.DelayedQuery;
import io.millrace.queue.delay.DelayedQueries;
import io.millrace.request.ApiHandler;
import io.millrace.request.RequestContext;
import io.millrace.tiering.report.SafeDeletions;
import io.millrace.wire.DelayedRecordsField;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/// Counts, lists and purges delayed records for requests with a [DelayedRecordsField], and passes other requests
/// on.
///
/// The checks of ListOffsets and DeleteRecords have required the rights to describe and to delete. A list also
/// needs the right to read the topic.
public final class DelayedRecordsHandler<Q extends ApiMessage, R extends ApiMessage> implements ApiHandler<Q, R> {
    private final ApiHandler<Q, R> ordinary;
    private final Supplier<R> emptyResponse;
    private final DelayedQueries queries;
    private final SafeDeletions deletions;

    /// @param ordinary answers requests without the field
    public DelayedRecordsHandler(
            ApiHandler<Q, R> ordinary, Supplier<R> emptyResponse, DelayedQueries queries, SafeDeletions deletions) {
        this.deletions = deletions;
        this.ordinary = ordinary;
        this.emptyResponse = emptyResponse;
        this.queries = queries;
    }

    @Override
    public Promise<R> handle(RequestContext context, Q request) {
        var question = DelayedRecordsField.question(request);
        if (question.isEmpty()) return ordinary.handle(context, request);
        return answer(context, question.get()).map(answer -> {
            if (answer instanceof DelayedAnswer.Failed failed) context.countError(failed.code());
            var response = emptyResponse.get();
            DelayedRecordsField.write(answer, response);
            return response;
        });
    }

    private Promise<DelayedAnswer> answer(RequestContext context, DelayedRecordsField.Question question) {
        var refusal = Errors.TOPIC_AUTHORIZATION_FAILED;
        if (question.query() instanceof DelayedQuery.Page
                && !context.access().allowsForTopic(Operation.READ, question.topic()))
            return Promise.completed(new DelayedAnswer.Failed(refusal, refusal.message()));
        if (!(question.query() instanceof DelayedQuery.Purge) || question.log() != DelayedRecordsField.ALL_LOGS)
            return queries.answer(context.shard(), question);
        return deletions.purgeDelayed(
                context.shard(),
                question.topic(),
                () -> queries.answer(context.shard(), question),
                new DelayedAnswer.Failed(Errors.NOT_CONTROLLER, "the controller is not available, try again"));
    }
}
