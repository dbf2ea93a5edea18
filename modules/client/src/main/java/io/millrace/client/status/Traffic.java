package io.millrace.client.status;

import io.millrace.client.activity.ClientList;
import io.millrace.model.activity.ClientReport;
import java.util.function.ToDoubleFunction;

/// What clients have written and read in the last 10 to 20 seconds.
///
/// @param isComplete false if clients are missing, so that the figures are lower bounds
public record Traffic(Flow in, Flow out, boolean isComplete) {

    /// One direction, with the number of clients that have used it.
    public record Flow(long bytesPerSecond, long clients) {}

    static Traffic of(ClientList list) {
        return new Traffic(
                sum(list, ClientReport.Rates::producedBytes),
                sum(list, ClientReport.Rates::fetchedBytes),
                list.gaps().isEmpty());
    }

    private static Flow sum(ClientList list, ToDoubleFunction<ClientReport.Rates> direction) {
        var rates = list.clients().stream()
                .map(ClientReport::rates)
                .mapToDouble(direction)
                .filter(rate -> rate > 0)
                .summaryStatistics();
        return new Flow(Math.round(rates.getSum()), rates.getCount());
    }
}
