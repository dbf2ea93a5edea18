package io.millrace.link.connection;

import java.util.function.IntFunction;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/// A request that can be sent in several versions. The highest version that the broker supports is used.
///
/// @param request creates the request for that version
public record Call<R extends ApiMessage>(
        ApiKeys api, int minVersion, int maxVersion, IntFunction<ApiMessage> request, Class<R> responseType) {

    /// A call whose request is the same in all versions.
    public static <R extends ApiMessage> Call<R> of(ApiMessage request, int minVersion, int maxVersion, Class<R> type) {
        return new Call<>(ApiKeys.forId(request.apiKey()), minVersion, maxVersion, _ -> request, type);
    }
}
