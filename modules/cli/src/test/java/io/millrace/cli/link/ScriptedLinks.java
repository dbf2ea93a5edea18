package io.millrace.cli.link;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.cli.CliRun;
import io.millrace.cli.command.CommandContext;
import io.millrace.cli.command.CommandException;
import io.millrace.client.Call;
import io.millrace.client.RequestSender;
import io.millrace.client.link.LinkRequests;
import io.millrace.metadata.link.LinkCodec;
import io.millrace.model.link.LinkAnswer;
import io.millrace.model.link.LinkRequest;
import io.millrace.wire.PrivateTag;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import picocli.CommandLine;

/// A cluster that gives prepared answers to the requests of a command.
final class ScriptedLinks implements RequestSender {

    final List<LinkRequest> requests = new ArrayList<>();
    private final Deque<LinkAnswer> answers;

    ScriptedLinks(LinkAnswer... answers) {
        this.answers = new ArrayDeque<>(List.of(answers));
    }

    /// Runs a command, which must ask for all answers.
    CliRun run(LinkCommand command, String arguments) throws Exception {
        var out = new ByteArrayOutputStream();
        var err = new ByteArrayOutputStream();
        command.setContext(CommandContext.of(InputStream.nullInputStream(), out, err, Map.of()));
        new CommandLine(command).parseArgs(arguments.split(" ", -1));
        int exitCode;
        try {
            command.validate();
            exitCode = command.execute(new LinkRequests(this));
        } catch (CommandException e) {
            command.note(String.valueOf(e.getMessage()));
            exitCode = e.exitCode();
        }
        command.out().flush();
        assertEquals(List.of(), List.copyOf(answers));
        return new CliRun(exitCode, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
    }

    @Override
    public int nodeId() {
        return 1;
    }

    @Override
    public <R extends ApiMessage> R send(int node, Call<R> call, Duration timeout) {
        requests.add(
                LinkCodec.decodeRequest(PrivateTag.LINK.find(call.request()).orElseThrow()));
        return call.responseType()
                .cast(PrivateTag.LINK.add(
                        LinkCodec.encode(answers.remove()), new ListPartitionReassignmentsResponseData()));
    }
}
