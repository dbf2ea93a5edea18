package io.millrace.client.config;

import static io.millrace.client.operation.OwnerChangeOperation.OWNER_CHANGE;
import static io.millrace.client.operation.OwnerQueryOperation.OWNER_QUERY;

import io.millrace.client.Call;
import io.millrace.client.ClientException;
import io.millrace.client.RequestSender;
import io.millrace.client.operation.OwnerChangeOperation;
import io.millrace.client.operation.OwnerQueryOperation;
import io.millrace.client.plan.BatchStep;
import io.millrace.model.owner.OwnedObject;
import io.millrace.model.owner.OwnerChange;
import io.millrace.model.owner.Ownership;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

/// Reads and changes which cluster files own which objects.
public final class Owners {

    private Owners() {}

    /// The owners of the objects that the user may describe; empty if the feature level allows no owners.
    public static Optional<SortedMap<OwnedObject, Ownership>> read(RequestSender kafka)
            throws IOException, InterruptedException {
        return ask(kafka, null);
    }

    /// The name of an object's owner.
    public static Optional<String> of(RequestSender kafka, OwnedObject object)
            throws IOException, InterruptedException {
        return ask(kafka, object).map(owners -> owners.get(object)).map(Ownership::owner);
    }

    private static Optional<SortedMap<OwnedObject, Ownership>> ask(RequestSender kafka, @Nullable OwnedObject object)
            throws IOException, InterruptedException {
        var request = OWNER_QUERY.request(new OwnerQueryOperation.Question(object));
        return OWNER_QUERY.readResponse(kafka.send(Call.of(request)));
    }

    /// Changes owners. The objects must exist when the step runs.
    ///
    /// @param descriptions empty if the changes are a part of other steps
    public record Change(List<String> descriptions, List<OwnerChange> changes) implements BatchStep {

        @Override
        public void validate(RequestSender kafka) throws IOException, InterruptedException {
            send(kafka, true);
        }

        @Override
        public void run(RequestSender kafka) throws IOException, InterruptedException {
            send(kafka, false);
        }

        private void send(RequestSender kafka, boolean validateOnly) throws IOException, InterruptedException {
            for (var batch : changes.stream()
                    .gather(Gatherers.windowFixed(OwnerChange.MAX_PER_REQUEST))
                    .toList()) {
                var request = OWNER_CHANGE.request(new OwnerChangeOperation.Changes(batch, validateOnly));
                for (var result : kafka.send(Call.of(request)).responses())
                    ClientException.check(result.errorCode(), result.errorMessage(), "the owners");
            }
        }
    }
}
