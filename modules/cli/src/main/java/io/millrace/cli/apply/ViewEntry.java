package io.millrace.cli.apply;

import io.millrace.cli.command.CommandException;
import io.millrace.client.ClientException;
import io.millrace.client.RequestSender;
import io.millrace.client.plan.Plan;
import io.millrace.client.plan.Step;
import io.millrace.client.topic.CreateTopics;
import io.millrace.client.topic.ViewDefinition;
import io.millrace.model.filter.HeaderFilter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/// A view in the file.
record ViewEntry(Entry entry, String name, ViewDefinition view) {

    static ViewEntry of(Entry entry) throws CommandException {
        entry.allow(List.of("name", "from", "where"));
        var filter = entry.required("where").strip();
        if (HeaderFilter.parse(filter) instanceof HeaderFilter.Result.Invalid(var message))
            throw entry.invalid("where", message);
        return new ViewEntry(entry, entry.required("name"), new ViewDefinition(entry.required("from"), filter));
    }

    Plan plan(ExistingTopics existing, boolean isSourceInFile) throws Exception {
        if (!existing.has(name)) return Plan.of(new Create(name, view, isSourceInFile));
        if (existing.view(name)
                .filter(found -> found.source().equals(view.source())
                        && found.filter().strip().equals(view.filter()))
                .isPresent()) return Plan.of();
        throw CommandException.failed(
                name + " exists, and is not this view", "a view cannot be changed; give the new view another name");
    }

    private record Create(String name, ViewDefinition view, boolean isSourceInFile) implements Step {

        @Override
        public String description() {
            return "create view %s: the records of %s where %s"
                    .formatted(name, view.source(), view.filter().replace('\n', ' '));
        }

        @Override
        public void validate(RequestSender kafka) throws IOException, InterruptedException {
            try {
                new CreateTopics(view.named(name)).validate(kafka);
            } catch (ClientException e) {
                if (!isSourceInFile || !e.is(Errors.UNKNOWN_TOPIC_OR_PARTITION)) throw e;
            }
        }

        @Override
        public void run(RequestSender kafka) throws IOException, InterruptedException {
            new CreateTopics(view.named(name)).run(kafka);
        }
    }

    static List<?> export(ExistingTopics existing, Selection selection) throws IOException, InterruptedException {
        var entries = new ArrayList<Object>();
        for (var name : selection.topics(existing))
            existing.view(name)
                    .ifPresent(view -> entries.add(
                            ClusterFile.entry("name", name, "from", view.source(), "where", view.filter())));
        return entries;
    }
}
