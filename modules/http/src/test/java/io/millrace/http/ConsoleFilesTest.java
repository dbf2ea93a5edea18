package io.millrace.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.Headers;
import io.millrace.http.HttpResource.Response;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConsoleFilesTest {

    /// How the files name each other.
    private static final Pattern FILE = Pattern.compile("(?:/console/|from '\\./|import\\('\\./)([a-z-]+\\.[a-z]+)");

    /// Any kind of import of another script.
    private static final Pattern SCRIPT =
            Pattern.compile("(?:from|import)\\s*\\(?['\"](?:\\./|/console/)([\\w-]+\\.js)");

    private static final int MAX_BYTES = 230_000;

    private final ConsoleFiles files = new ConsoleFiles();

    private static String body(Response response) throws IOException {
        var body = new ByteArrayOutputStream();
        response.body().writeTo(body);
        return body.toString(StandardCharsets.UTF_8);
    }

    @Test
    void allFilesExistAndAreSmallTogether() throws IOException {
        var unread = new ArrayDeque<String>();
        Set<String> found = new HashSet<>();
        var page = body(files.page(new Headers()));
        long bytes = page.length();
        FILE.matcher(page).results().forEach(match -> unread.add(match.group(1)));
        while (!unread.isEmpty()) {
            var name = unread.remove();
            if (!found.add(name)) continue;
            var file = files.file("/console/" + name);
            assertNotNull(file, name);
            var response = file.respond(new Headers());
            bytes += response.length();
            FILE.matcher(body(response)).results().forEach(match -> unread.add(match.group(1)));
        }
        assertTrue(found.contains("messages.js"), found.toString());
        assertTrue(bytes < MAX_BYTES, bytes + " bytes");
    }

    @Test
    void noScriptsImportEachOtherInACircle() throws IOException {
        requireNoCycle("app.js", new ArrayList<>(), new HashSet<>());
    }

    /// @param importers the scripts through which `script` was reached
    /// @param checked   the scripts from which no cycle can be reached
    private void requireNoCycle(String script, List<String> importers, Set<String> checked) throws IOException {
        assertFalse(importers.contains(script), () -> String.join(" > ", importers) + " > " + script);
        if (checked.contains(script)) return;
        var file = files.file("/console/" + script);
        assertNotNull(file, script);
        importers.add(script);
        for (var imported :
                SCRIPT.matcher(body(file.respond(new Headers()))).results().toList())
            requireNoCycle(imported.group(1), importers, checked);
        importers.removeLast();
        checked.add(script);
    }

    @Test
    void noFileNamesAnotherHost() throws IOException {
        var page = body(files.page(new Headers()));
        assertFalse(page.contains("://"), page);
    }

    @Test
    void aFileThatTheBrowserHasIsNotSentAgain() throws IOException {
        var first = files.page(new Headers());
        var request = new Headers();
        request.set("If-None-Match", first.headers().get("ETag"));
        var second = files.page(request);
        assertEquals(304, second.status());
        assertEquals("", body(second));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/console/",
                "/console/index.html",
                "/console/../ConsoleFiles.class",
                "/console/missing.js",
                "/console//app.js",
                "/console/app.js/",
                "/consoles/app.js",
                "/console/%61pp.js"
            })
    void otherPathsHaveNoFile(String path) {
        assertNull(files.file(path));
    }

    @Test
    void scriptsOfOthersAndFramesAreForbidden() throws IOException {
        var policy = files.page(new Headers()).headers().getOrDefault("Content-Security-Policy", "");
        assertTrue(policy.contains("default-src 'none'"), policy);
        assertTrue(policy.contains("script-src 'self';"), policy);
        assertTrue(policy.contains("frame-ancestors 'none'"), policy);
        assertFalse(policy.contains("unsafe"), policy);
    }
}
