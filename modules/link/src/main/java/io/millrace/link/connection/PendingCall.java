package io.millrace.link.connection;

import io.millrace.model.Failure;
import io.millrace.model.Result;
import io.millrace.model.Task;
import io.millrace.net.Loop;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/// A call from when it is made until it has its reply.
final class PendingCall<R extends ApiMessage> {

    final Call<R> call;
    final Task<R> task = new Task<>();
    Loop.@Nullable Timer deadline;

    /// The size of the request, once it is sent.
    int sizeBytes;

    PendingCall(Call<R> call) {
        this.call = call;
    }

    void answer(ApiMessage response) {
        complete(Result.of(call.responseType().cast(response)));
    }

    void fail(String reason, Failure.Kind kind) {
        complete(Result.failed(kind, reason));
    }

    private void complete(Result<R> reply) {
        if (deadline != null) deadline.cancel();
        task.complete(reply);
    }
}
