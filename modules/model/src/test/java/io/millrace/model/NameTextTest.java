package io.millrace.model;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NameTextTest {

    @ParameterizedTest
    @ValueSource(ints = {0, '\t', '\n', '\r', 0x1b, 0x7f, 0x9b, 0x61c, 0x200b, 0x2028, 0x2029, 0x202e, 0x2066, 0xfeff})
    void aCharacterThatIsNotShownAsItIsBecomesItsCode(int code) {
        var name = "a" + (char) code + "b";
        assertEquals("a\\u%04xb".formatted(code), NameText.printable(name));
        assertEquals("NAME", NameText.shellWord(name));
    }

    @Test
    void lettersOfAllScriptsStay() {
        var name = "Jörg 注文 שלום 👩" + (char) 0x200d + "💻";
        assertEquals(name, NameText.printable(name));
    }

    /// A client id is shortened by the node, and again by the command that prints it.
    @Test
    void aShortenedTextStaysAsItIs() {
        var shortened = NameText.printable("💻\n".repeat(9), 8);
        assertEquals("💻\\u000a💻", shortened);
        assertEquals(shortened, NameText.printable(shortened, 8));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"orders", "", "a b", "a'b\"c\\", "$(echo a) `echo b` $HOME", "a; echo b", "*", "~", "#a", "ö"})
    void aShellReadsTheNameAsOneWord(String name) throws Exception {
        var shell = new ProcessBuilder("sh").start();
        try (var script = shell.outputWriter(UTF_8)) {
            script.write("printf '[%s]' " + NameText.shellWord(name) + "\n");
        }
        assertEquals("[" + name + "]", new String(shell.getInputStream().readAllBytes(), UTF_8));
        assertEquals(0, shell.waitFor());
    }

    @ParameterizedTest
    @ValueSource(strings = {"--yes", "-y", "@file"})
    void aNameThatWouldBeAnOptionOrAFileIsLeftOut(String name) {
        assertEquals("NAME", NameText.shellWord(name));
    }
}
