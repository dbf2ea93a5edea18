package io.millrace.cli.activity;

import static io.millrace.model.NameText.shellWord;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.ExitCode;
import io.millrace.client.ClientException;
import io.millrace.client.RequestSender;
import io.millrace.client.queue.GroupListing;
import io.millrace.client.topic.TopicMetadata;
import io.millrace.client.why.Diagnosis;
import io.millrace.client.why.Inquiry;
import io.millrace.json.Json;
import java.io.IOException;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `millrace why`: says why a group is behind or a topic not writable, and what mends it.
@Command(
        name = "why",
        description = "Say why a group is behind, or a topic not writable, and what fixes it.",
        footer = {
            "",
            "Changes nothing. If a group and a topic have the name, as those of a queue do, both are examined.",
            "Exits with 1 if it finds a cause.",
            "JSON: {\"diagnoses\":[{\"type\",\"name\",\"status\",",
            "  \"causes\":[{\"cause\",\"summary\",\"advice\",\"command\"}],\"gaps\"}]}"
        })
public final class Why extends AdminCommand {

    @Parameters(paramLabel = "GROUP|TOPIC", description = "Name of a group, a queue or a topic.")
    private String name = "";

    @Override
    public void validate() throws CommandException {
        if (name.isEmpty()) throw CommandException.usage("name a group or a topic");
    }

    @Override
    public int execute() throws Exception {
        prepareCodecs();
        var diagnoses = examine(kafka());
        if (json) print(Json.object("diagnoses", Json.array(diagnoses, Diagnosis::document)));
        else printText(diagnoses);
        return diagnoses.stream().allMatch(each -> each.causes().isEmpty()) ? ExitCode.OK : ExitCode.FAILED;
    }

    private List<Diagnosis> examine(RequestSender kafka) throws IOException, InterruptedException, CommandException {
        var ofTopic = Errors.forCode(TopicMetadata.find(kafka, name, false).errorCode());
        if (ofTopic == Errors.NONE) {
            var topic = Inquiry.ofTopic(kafka, name);
            // the list needs no coordinator, for which a broken cluster would let us wait
            return GroupListing.read(kafka).types().containsKey(name)
                    ? List.of(Inquiry.ofGroup(kafka, name), topic)
                    : List.of(topic);
        }
        try {
            return List.of(Inquiry.ofGroup(kafka, name));
        } catch (ClientException e) {
            boolean isUnknown = e.is(Errors.GROUP_ID_NOT_FOUND);
            if (!isUnknown && !e.isMissingRight()) throw e;
            if (isUnknown && ofTopic != Errors.TOPIC_AUTHORIZATION_FAILED)
                throw CommandException.notFound(
                        "there is no group or topic " + name, "see: millrace group list, or: millrace topic list");
            throw CommandException.failed(
                    "there is no group or topic %s that you may describe".formatted(name),
                    "that may be the cause; an administrator finds out with: millrace why " + shellWord(name),
                    e);
        }
    }

    private void printText(List<Diagnosis> diagnoses) {
        for (var cause : diagnoses.stream()
                .flatMap(each -> each.causes().stream())
                .distinct()
                .toList()) {
            out().println(cause.summary());
            out().println("  " + cause.advice());
            if (!cause.command().isEmpty()) out().println("    " + context().replaceProgramName(cause.command()));
            out().println("");
        }
        diagnoses.forEach(each -> out().println(each.status()));
        diagnoses.stream().flatMap(each -> each.gaps().stream()).distinct().forEach(this::note);
    }
}
