package io.millrace.model.owner;

import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/// Who has declared an object. It limits what `apply` changes, and is no permission.
///
/// @param file     the name of the file that declared the object last, without its folder
/// @param settings the settings of a topic, or the limits of a quota, that the owner has set; sorted
public record Ownership(String owner, String file, List<String> settings) {

    public static final String NAME_RULE = "an owner has 1 to 100 letters, digits, spaces and the characters . _ - @ /";

    private static final Pattern NAME = Pattern.compile("[\\p{L}\\p{N} ._@/-]{1,100}");

    public Ownership {
        settings = settings.stream().distinct().sorted().toList();
    }

    public static boolean isValidName(String owner) {
        return NAME.matcher(owner).matches();
    }

    /// The same with only some of its settings.
    public Ownership retaining(Predicate<String> isKept) {
        return new Ownership(owner, file, settings.stream().filter(isKept).toList());
    }
}
