package io.millrace.cli.query;

import static io.millrace.model.NameText.shellWord;

import io.millrace.cli.command.CommandException;
import io.millrace.client.RequestSender;
import io.millrace.client.topic.ViewDefinition;

/// Explains why a command does not work on a view.
public final class TopicViews {

    private TopicViews() {}

    /// The error of a command that views refuse, and internal topics too.
    ///
    /// @param next what to do instead, with `%s` for the source of the view
    public static CommandException refusal(RequestSender kafka, String name, String next, Exception refused)
            throws Exception {
        var view = ViewDefinition.find(kafka, name);
        return view == null
                ? CommandException.failed("not possible for internal topic " + name, null, refused)
                : CommandException.failed(
                        name + " is a view: its records are in " + view.source(),
                        next.formatted(shellWord(view.source())),
                        refused);
    }
}
