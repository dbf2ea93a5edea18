package io.millrace.cli.apply;

import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.ErrorExplanation;
import io.millrace.model.owner.Ownership;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/// The files of one run, whose lists count as joined.
final class AppliedFiles {

    private static final String OWNER = "owner";
    private static final List<String> FIELDS =
            Stream.concat(Stream.of(OWNER), Apply.LISTS.stream()).toList();

    private final List<Entry> tops;

    /// Empty for a file without an owner.
    private final Map<Path, String> owners = new HashMap<>();

    /// @param tops the mapping at the top of each file
    AppliedFiles(List<Entry> tops) throws CommandException {
        this.tops = tops;
        for (var top : tops) {
            top.allow(FIELDS);
            var owner = top.has(OWNER)
                    ? Normalizer.normalize(top.required(OWNER), Normalizer.Form.NFKC)
                            .strip()
                    : "";
            if (top.has(OWNER) && !Ownership.isValidName(owner)) throw top.invalid(OWNER, Ownership.NAME_RULE);
            owners.put(top.file(), owner);
        }
    }

    /// @param paths files, folders, and `-` for standard input
    static AppliedFiles read(List<Path> paths, InputStream standardInput) throws CommandException {
        var tops = new LinkedHashMap<Path, Entry>();
        for (var path : paths)
            for (var top : Files.isDirectory(path) ? readFolder(path) : List.of(read(path, standardInput)))
                tops.putIfAbsent(top.file().toAbsolutePath().normalize(), top);
        return new AppliedFiles(List.copyOf(tops.values()));
    }

    /// A JSON file without any field of a cluster file is a schema.
    private static List<Entry> readFolder(Path folder) throws CommandException {
        var tops = new ArrayList<Entry>();
        try (var files = Files.list(folder)) {
            for (var file : files.sorted().toList()) {
                var name = nameOf(file).toLowerCase(Locale.ROOT);
                if (!name.matches("[^.].*\\.(yaml|yml|json)")) continue;
                var top = read(file, InputStream.nullInputStream());
                if (!name.endsWith(".json") || FIELDS.stream().anyMatch(top::has)) tops.add(top);
            }
        } catch (IOException e) {
            throw ErrorExplanation.ofFile(e, folder);
        }
        if (tops.isEmpty())
            throw CommandException.usage(
                    folder + " has no cluster files",
                    "their names end with .yaml, .yml or .json; subfolders are not read");
        return tops;
    }

    private static Entry read(Path file, InputStream standardInput) throws CommandException {
        try {
            if (file.toString().equals("-")) return ClusterFile.read(Path.of("standard input"), standardInput);
            try (var in = Files.newInputStream(file)) {
                return ClusterFile.read(file, in);
            }
        } catch (IOException e) {
            throw ErrorExplanation.ofFile(e, file);
        }
    }

    boolean has(String list) {
        return tops.stream().anyMatch(top -> top.has(list));
    }

    /// Whether a file of this owner has the list.
    boolean has(String list, String owner) {
        return tops.stream().anyMatch(top -> top.has(list) && ownerOf(top).equals(owner));
    }

    List<Entry> entries(String list) throws CommandException {
        var entries = new ArrayList<Entry>();
        for (var top : tops) entries.addAll(top.entries(list));
        return entries;
    }

    /// Empty if the entry's file has none.
    String ownerOf(Entry entry) {
        return owners.getOrDefault(entry.file(), "");
    }

    boolean hasOwners() {
        return !owners.values().stream().allMatch(String::isEmpty);
    }

    /// Whether the file that has declared an object is among these.
    boolean includes(Ownership ownership) {
        return tops.stream()
                .anyMatch(top -> ownerOf(top).equals(ownership.owner())
                        && nameOf(top.file()).equals(ownership.file()));
    }

    /// A file in which the owner was forgotten would prune everything that has no owner.
    void requireAllOwnersOrNone() throws CommandException {
        for (var top : tops)
            if (ownerOf(top).isEmpty() && hasOwners())
                throw top.invalid("owner is missing; --prune needs an owner in all files, or in none");
    }

    static String nameOf(Path file) {
        return String.valueOf(file.getFileName());
    }
}
