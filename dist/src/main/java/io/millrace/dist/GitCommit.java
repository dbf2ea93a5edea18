package io.millrace.dist;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;

/// Finds the commit that is checked out, from the files of the repository, so that a build needs no Git program.
///
/// Maven runs this file as a program before any module is compiled, on the JDK of Maven itself. So it uses nothing
/// but Java 11.
public final class GitCommit {

    /// For sources without a repository, and for a repository whose references are not in plain files.
    static final String UNKNOWN = "unknown";

    private static final int ABBREVIATED_LENGTH = 10;
    private static final Pattern ID = Pattern.compile("[0-9a-f]{40,64}");

    private GitCommit() {}

    /// Writes the commit as the property `git.commit`.
    ///
    /// @param arguments the checkout, and the file to write
    public static void main(String[] arguments) throws IOException {
        var file = Path.of(arguments[1]).toAbsolutePath();
        Files.createDirectories(file.getParent());
        Files.writeString(file, "git.commit=" + of(Path.of(arguments[0])) + "\n");
    }

    /// The beginning of the commit's id, or [#UNKNOWN]. A repository that merely surrounds `checkout` is ignored: it
    /// belongs to another project.
    static String of(Path checkout) throws IOException {
        // In a worktree or a submodule, `.git` is a file that names the directory.
        var dotGit = checkout.resolve(".git");
        var gitDir = read(dotGit, "gitdir: ").map(checkout::resolve).orElse(dotGit);
        var head = gitDir.resolve("HEAD");
        var branch = read(head, "ref: ");
        var id = branch.isPresent() ? resolve(gitDir, branch.get()) : read(head, "");
        return id.filter(ID.asMatchPredicate())
                .map(found -> found.substring(0, ABBREVIATED_LENGTH))
                .orElse(UNKNOWN);
    }

    /// All worktrees have their branches in one directory. There a branch is a file, or else a line of `packed-refs`.
    private static Optional<String> resolve(Path gitDir, String branch) throws IOException {
        var commonDir =
                read(gitDir.resolve("commondir"), "").map(gitDir::resolve).orElse(gitDir);
        var loose = read(commonDir.resolve(branch), "");
        if (loose.isPresent()) return loose;
        return read(commonDir.resolve("packed-refs"), "").stream()
                .flatMap(String::lines)
                .filter(line -> line.endsWith(" " + branch))
                .map(line -> line.substring(0, line.indexOf(' ')))
                .findFirst();
    }

    /// The text of a file after `prefix`; empty if the file cannot be read, or begins otherwise.
    private static Optional<String> read(Path file, String prefix) throws IOException {
        if (!Files.isRegularFile(file) || !Files.isReadable(file)) return Optional.empty();
        // Unlike Files.readString, this tolerates branches whose names are not in UTF-8.
        var text = new String(Files.readAllBytes(file), StandardCharsets.UTF_8).strip();
        return text.startsWith(prefix) ? Optional.of(text.substring(prefix.length())) : Optional.empty();
    }
}
