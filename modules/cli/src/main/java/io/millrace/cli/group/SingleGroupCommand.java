package io.millrace.cli.group;

import static io.millrace.model.NameText.shellWord;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.StateNames;
import io.millrace.client.ClientException;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.protocol.Errors;
import picocli.CommandLine.Parameters;

/// A command about one group. Its errors name the group.
abstract class SingleGroupCommand extends AdminCommand {

    @Parameters(index = "0", paramLabel = "GROUP", description = "Name of the group.")
    String group = "";

    @Override
    public final int execute() throws Exception {
        try {
            executeOnGroup();
            return ExitCode.OK;
        } catch (ClientException e) {
            throw explain(group, e);
        }
    }

    abstract void executeOnGroup() throws Exception;

    static Exception explain(String group, ClientException e) {
        if (e.is(Errors.GROUP_ID_NOT_FOUND))
            return CommandException.notFound("group " + group + " does not exist", "see: millrace group list");
        if (!e.is(Errors.NON_EMPTY_GROUP) && !e.is(Errors.GROUP_SUBSCRIBED_TO_TOPIC)) return e;
        var hint = "stop them first; see: millrace group describe " + shellWord(group);
        return CommandException.failed(e.failure().detail(), hint, e);
    }

    static String formatState(String state) {
        return StateNames.format(GroupState.parse(state));
    }
}
