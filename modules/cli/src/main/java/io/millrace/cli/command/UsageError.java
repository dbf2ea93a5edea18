package io.millrace.cli.command;

import io.millrace.config.SpellingSuggestion;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/// An invalid command line, explained in one sentence with a suggestion what to type instead.
///
/// @param command    the command whose arguments are invalid
/// @param problem    the problem, as half a sentence
/// @param suggestion the suggestion, as a sentence after a semicolon
public record UsageError(CommandSpec command, String problem, Optional<String> suggestion) {

    /// Message of picocli when none of several exclusive options is given.
    private static final Pattern MISSING_CHOICE =
            Pattern.compile("Missing required argument \\(specify one of these\\): \\((.*)\\)");

    public static UsageError of(ParameterException thrown) {
        var command = thrown.getCommandLine().getCommandSpec();
        if (thrown instanceof UnmatchedArgumentException e && !e.getUnmatched().isEmpty()) {
            return unmatched(command, e.getUnmatched().getFirst());
        }
        return new UsageError(command, rephrase(thrown, command), Optional.empty());
    }

    /// The error for a command line that begins with a verb, as those of kubectl do: `create topic orders`.
    ///
    /// @param root has all commands, unless the first word is a command
    public static Optional<UsageError> ofVerbFirst(CommandSpec root, List<String> words) {
        return VerbFirst.suggest(root, words)
                .map(hint -> new UsageError(root, "unknown command '" + words.getFirst() + "'", Optional.of(hint)));
    }

    /// `millrace topic: unknown command 'crate'; did you mean create? See millrace topic --help`
    public String message(CommandContext context) {
        var help = context.replaceProgramName(command.qualifiedName() + " --help");
        var rest = suggestion.map(text -> text + " See ").orElse("see ");
        return command.qualifiedName() + ": " + problem + "; " + rest + help;
    }

    private static UsageError unmatched(CommandSpec command, String wrong) {
        boolean isOption = wrong.startsWith("-");
        var word = isOption ? wrong.replaceFirst("=.*", "") : wrong;
        var valid =
                isOption ? command.optionsMap().keySet() : command.subcommands().keySet();
        var suggestion = KafkaToolHints.hintFor(command, word)
                .or(() -> VerbFirst.subcommandFor(command, word).map(verb -> "did you mean " + verb + "?"))
                .or(() -> SpellingSuggestion.suggestWord(word, valid).map(near -> "did you mean " + near + "?"));
        if (isOption) return new UsageError(command, "unknown option '" + wrong + "'", suggestion);
        if (valid.isEmpty()) return new UsageError(command, "'" + wrong + "' is one argument too many", suggestion);
        return new UsageError(command, "unknown command '" + wrong + "'", suggestion);
    }

    private static String rephrase(ParameterException thrown, CommandSpec command) {
        var message = ErrorExplanation.messageOf(thrown).replaceFirst("^Error: ", "");
        var choice = MISSING_CHOICE.matcher(message);
        if (choice.matches())
            return "one of these is required: " + choice.group(1).replace(" | ", ", ");
        if (message.startsWith("Missing required subcommand")) {
            return "missing command, one of: "
                    + String.join(", ", command.subcommands().keySet());
        }
        return message.substring(0, 1).toLowerCase(Locale.ROOT) + message.substring(1);
    }
}
