package io.millrace.cli.schema;

import io.millrace.cli.command.CommandContext;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.ErrorExplanation;
import io.millrace.json.Json;
import io.millrace.model.UserText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The schema that a command sends to the registry, and the subject that it is for.
public final class NewSchema {

    @Parameters(index = "0", paramLabel = "SUBJECT", description = "For example orders-value.")
    private String subject = "";

    @Parameters(index = "1", paramLabel = "FILE", description = "The schema: .avsc, .proto or .json.")
    private Path file = Path.of("");

    @Option(
            names = "--type",
            paramLabel = "TYPE",
            description = "avro, protobuf or json, if the name of the file does not say it.")
    private @Nullable String type;

    @Option(
            names = "--reference",
            paramLabel = "NAME=SUBJECT:VERSION",
            description = "What the schema calls a schema that it refers to, and where that is. May be repeated.")
    private List<String> references = new ArrayList<>();

    @Mixin
    private final RegistryOptions registry = new RegistryOptions();

    String subject() {
        return subject;
    }

    /// Sends the schema to the registry.
    ///
    /// @param path of the request, with `%s` in place of the subject
    /// @return the response
    Object post(String path, CommandContext context, Admin admin) throws Exception {
        var request = toRequest();
        try (var connection = registry.connect(context, admin)) {
            return connection.send("POST", path.formatted(RegistryConnection.encode(subject)), request);
        }
    }

    private Map<String, @Nullable Object> toRequest() throws CommandException {
        String text;
        try {
            text = UserText.decode(Files.readAllBytes(file));
        } catch (IOException e) {
            throw ErrorExplanation.ofFile(e, file);
        }
        var request = Json.object("schemaType", typeName(), "schema", text);
        var all = new ArrayList<Object>();
        for (var reference : references) all.add(parse(reference));
        if (!all.isEmpty()) request.put("references", all);
        return request;
    }

    private String typeName() throws CommandException {
        if (type != null) return type.toUpperCase(Locale.ROOT);
        var name = file.toString().toLowerCase(Locale.ROOT);
        if (name.endsWith(".avsc")) return "AVRO";
        if (name.endsWith(".proto")) return "PROTOBUF";
        if (name.endsWith(".json")) return "JSON";
        throw CommandException.usage("the type of " + file + " is not known", "add --type avro, protobuf or json");
    }

    /// The subject may contain colons, the version is after the last one.
    public static Map<String, @Nullable Object> parse(String reference) throws CommandException {
        int equals = reference.indexOf('=');
        int colon = reference.lastIndexOf(':');
        if (equals > 0 && colon > equals + 1 && reference.substring(colon + 1).matches("[0-9]{1,9}"))
            return Json.object(
                    "name", reference.substring(0, equals),
                    "subject", reference.substring(equals + 1, colon),
                    "version", Integer.valueOf(reference.substring(colon + 1)));
        throw CommandException.usage(
                "--reference: '" + reference + "' is not NAME=SUBJECT:VERSION",
                "for example: --reference acme.Customer=customers-value:1");
    }
}
