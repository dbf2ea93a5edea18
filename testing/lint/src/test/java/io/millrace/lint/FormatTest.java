package io.millrace.lint;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import com.palantir.javaformat.java.Formatter;
import com.palantir.javaformat.java.FormatterException;
import com.palantir.javaformat.java.ImportOrderer;
import com.palantir.javaformat.java.JavaFormatterOptions;
import com.palantir.javaformat.java.JavaFormatterOptions.Style;
import com.palantir.javaformat.java.RemoveUnusedImports;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Checks that `mvn spotless:apply` would change nothing.
class FormatTest {

    private final Formatter formatter = Formatter.createFormatter(
            JavaFormatterOptions.builder().style(Style.PALANTIR).build());

    @Test
    @Tag("checks")
    void theSourcesAreFormatted() throws Exception {
        var unformatted = new ArrayList<String>();
        for (var file : Sources.withSuffix(".java", Sources.checked())) {
            var text = Files.readString(file);
            if (!format(text).equals(text)) unformatted.add(Sources.name(file));
        }
        assertEquals(List.of(), unformatted, "run mvn spotless:apply, with JAVA_HOME set to a JDK 25");
    }

    @Test
    void blanksAndUnusedImportsAreFound() throws FormatterException {
        for (var text : List.of("class  Wide {}\n", "import java.util.List;\n\nclass Unused {}\n"))
            assertNotEquals(text, format(text));
    }

    private String format(String text) throws FormatterException {
        return formatter.formatSource(
                RemoveUnusedImports.removeUnusedImports(ImportOrderer.reorderImports(text, Style.PALANTIR)));
    }
}
