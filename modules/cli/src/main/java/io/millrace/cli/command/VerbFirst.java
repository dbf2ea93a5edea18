package io.millrace.cli.command;

import io.millrace.config.SpellingSuggestion;
import io.millrace.model.NameText;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/// Suggests our command for the habits of other tools: the verb before the noun, plurals, and their verbs.
final class VerbFirst {

    private static final Map<String, String> OUR_VERBS = Map.of(
            "ls", "list",
            "get", "list",
            "show", "describe",
            "info", "describe",
            "add", "create",
            "new", "create",
            "rm", "delete",
            "remove", "delete",
            "edit", "alter",
            "update", "alter");

    private VerbFirst() {}

    /// What to type instead of `create topic orders`, as a sentence; empty if the first word is no such verb.
    static Optional<String> suggest(CommandSpec root, List<String> words) {
        if (words.isEmpty() || !isVerb(root, words.getFirst())) return Optional.empty();
        var family = words.stream().skip(1).findFirst().flatMap(noun -> familyFor(root, noun));
        if (family.isEmpty()) return listFamilies(root, words.getFirst());
        var rest = words.subList(2, words.size());
        boolean namesOne = !rest.isEmpty() && !rest.getFirst().startsWith("-");
        var verb = words.getFirst();
        boolean getsOne =
                verb.equals("get") && namesOne && !family.get().subcommands().containsKey(verb);
        return subcommandFor(family.get(), getsOne ? "describe" : verb)
                .or(() -> SpellingSuggestion.suggestWord(
                        verb, family.get().subcommands().keySet()))
                .map(ours -> Stream.concat(
                                Stream.of(family.get().name(), ours),
                                rest.stream()
                                        .map(word -> word.matches("--?[a-z-]+(=[\\w.,:=-]*)?")
                                                ? word
                                                : NameText.shellWord(word)))
                        .collect(Collectors.joining(" ", "did you mean: ", "?")));
    }

    /// The subcommand that has the name or the meaning of `verb`.
    static Optional<String> subcommandFor(CommandSpec family, String verb) {
        return Stream.of(verb, OUR_VERBS.getOrDefault(verb, verb))
                .filter(family.subcommands()::containsKey)
                .findFirst();
    }

    /// An option or an argument file may come before the command.
    private static boolean isVerb(CommandSpec root, String word) {
        return word.matches("[a-z][a-z-]*") && !root.subcommands().containsKey(word);
    }

    private static Optional<CommandSpec> familyFor(CommandSpec root, String noun) {
        return Stream.of(noun, noun.replaceFirst("s$", ""))
                .flatMap(name -> Stream.ofNullable(root.subcommands().get(name)))
                .map(CommandLine::getCommandSpec)
                .findFirst();
    }

    private static Optional<String> listFamilies(CommandSpec root, String verb) {
        var commands = root.subcommands().values().stream()
                .filter(family -> family.getSubcommands().containsKey(verb))
                .map(family -> family.getCommandName() + " " + verb)
                .toList();
        return commands.isEmpty()
                ? Optional.empty()
                : Optional.of("the noun comes first: " + String.join(", ", commands) + ".");
    }
}
