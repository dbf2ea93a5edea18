package io.millrace.link.cluster;

import io.millrace.link.connection.Call;
import io.millrace.model.Task;
import java.util.Collection;
import java.util.List;
import java.util.stream.Gatherers;
import org.apache.kafka.common.protocol.ApiMessage;

/// The brokers of a cluster.
public interface Brokers {

    /// The ids of the brokers that are up, as far as that is known.
    List<Integer> nodes();

    /// See [io.millrace.link.connection.SourceConnection#send].
    <R extends ApiMessage> Task<R> send(int node, Call<R> call);

    Task<Integer> coordinatorOf(String group);

    /// Divides `items` among requests that take at most `size` of them.
    static <I> List<List<I>> chunks(Collection<I> items, int size) {
        return items.stream().gather(Gatherers.<I>windowFixed(size)).toList();
    }
}
