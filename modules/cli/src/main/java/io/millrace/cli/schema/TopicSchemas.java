package io.millrace.cli.schema;

import io.millrace.cli.command.CommandException;
import io.millrace.client.deadletter.DeadLetterOrigin;
import io.millrace.model.record.LogRecord;
import io.millrace.registry.SchemaAnswer;
import io.millrace.registry.SchemaQuery;
import io.millrace.registry.schema.RecordPart;
import io.millrace.registry.schema.SchemaId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.utils.Utils;

/// Finds the schemas of the records of a topic. It gets each schema once.
public final class TopicSchemas implements AutoCloseable {

    /// Other data can begin like a different id each time. At the limit all answers are forgotten.
    private static final int MAX_ANSWERS = 10_000;

    private final RegistryConnection connection;
    private final String topic;
    private final Consumer<String> note;
    private final LoadedSchemas loaded;

    private final Map<SchemaQuery, SchemaAnswer> answers = new HashMap<>();

    /// @param topic that has the records: of a view, the source
    /// @param note  tells the user, once for each schema, why records are printed as they are
    public TopicSchemas(RegistryConnection connection, String topic, Consumer<String> note) {
        this.topic = topic;
        this.connection = connection;
        this.loaded = new LoadedSchemas(connection);
        this.note = note;
    }

    /// The schemas that an id in a record with these headers can stand for.
    public SchemaAnswer find(RecordPart part, SchemaId id, Headers headers) {
        if (answers.size() >= MAX_ANSWERS) answers.clear();
        return answers.computeIfAbsent(new SchemaQuery(producedTo(headers), part, id), this::load);
    }

    /// The topic that a record was serialized for: of a dead letter, the source.
    private String producedTo(Headers headers) {
        var all = new ArrayList<LogRecord.Header>();
        for (var header : headers) all.add(new LogRecord.Header(header.key(), Utils.wrapNullable(header.value())));
        return DeadLetterOrigin.of(all).map(DeadLetterOrigin::topic).orElse(topic);
    }

    private SchemaAnswer load(SchemaQuery query) {
        SchemaAnswer answer;
        try {
            answer = loaded.find(query);
        } catch (CommandException e) {
            answer = new SchemaAnswer.Missing(String.valueOf(e.getMessage()));
        }
        if (answer instanceof SchemaAnswer.Missing(var reason))
            note.accept("schema %s: %s".formatted(query.id(), reason));
        return answer;
    }

    @Override
    public void close() {
        connection.close();
    }
}
