package io.millrace.dist;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import javax.tools.FileObject;
import javax.tools.ForwardingJavaFileManager;
import javax.tools.JavaFileManager;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;

/// Compiles all modules in one run of javac, and packs the classes and resources of each into its jar.
///
/// Class files stay in memory until their jar is written: thousands of small files would take longer than the
/// jars.
final class ModuleCompiler {

    private final ModuleSources sources;
    private final List<Path> classPath;
    private final Map<Path, Map<String, byte[]>> entriesByModule = new TreeMap<>();

    ModuleCompiler(ModuleSources sources, List<Path> classPath) {
        this.sources = sources;
        this.classPath = classPath;
    }

    /// Writes one jar for each module to `lib`, and returns them.
    List<Path> compile(Path lib) throws IOException {
        var files = sources.javaFiles();
        System.out.println("compiling " + files.size() + " files");
        var javac = ToolProvider.getSystemJavaCompiler();
        var options = List.of(
                "-proc:none",
                "-implicit:none",
                "-nowarn",
                "-g",
                "-cp",
                classPath.stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator)));
        try (var standard = javac.getStandardFileManager(null, null, StandardCharsets.UTF_8);
                var manager = new ClassCollector(standard)) {
            var task = javac.getTask(
                    new PrintWriter(System.err, true, StandardCharsets.UTF_8),
                    manager,
                    null,
                    options,
                    null,
                    standard.getJavaFileObjectsFromPaths(files));
            if (!task.call()) throw new BuildException("the sources do not compile.");
        }
        var jars = new ArrayList<Path>();
        for (var module : sources.modules()) jars.add(writeJar(module, lib));
        return jars;
    }

    /// Replaces the old jar instead of writing into it: a node that runs still loads classes from it.
    private Path writeJar(Path module, Path lib) throws IOException {
        var entries = entriesByModule.getOrDefault(module, new TreeMap<>());
        addResources(module.resolve("src/main/resources"), entries);
        var jar = lib.resolve("io.millrace." + module.getFileName() + "-" + sources.version() + ".jar");
        var written = lib.resolve(jar.getFileName() + ".new");
        try (var out = new ZipOutputStream(Files.newOutputStream(written))) {
            out.setLevel(Deflater.NO_COMPRESSION);
            for (var entry : entries.entrySet()) {
                out.putNextEntry(new ZipEntry(entry.getKey()));
                out.write(entry.getValue());
                out.closeEntry();
            }
        }
        return Files.move(written, jar, StandardCopyOption.REPLACE_EXISTING);
    }

    /// All resources are texts. The only properties that they name are the version and the commit.
    private void addResources(Path folder, Map<String, byte[]> entries) throws IOException {
        if (!Files.isDirectory(folder)) return;
        try (var all = Files.walk(folder)) {
            for (var file : all.filter(Files::isRegularFile).toList()) {
                var text = Files.readString(file)
                        .replace("${project.version}", sources.version())
                        .replace("${git.commit}", sources.commit());
                entries.put(
                        folder.relativize(file).toString().replace('\\', '/'), text.getBytes(StandardCharsets.UTF_8));
            }
        }
    }

    /// Keeps the class files that javac writes, by module.
    private final class ClassCollector extends ForwardingJavaFileManager<JavaFileManager> {

        ClassCollector(JavaFileManager standard) {
            super(standard);
        }

        @Override
        public JavaFileObject getJavaFileForOutput(
                Location location, String className, JavaFileObject.Kind kind, FileObject sibling) {
            var module = sources.moduleOf(Path.of(sibling.toUri()));
            String name = className.replace('.', '/') + kind.extension;
            return new SimpleJavaFileObject(URI.create("memory:///" + name), kind) {
                @Override
                public OutputStream openOutputStream() {
                    return new ByteArrayOutputStream() {
                        @Override
                        public void close() {
                            entriesByModule
                                    .computeIfAbsent(module, _ -> new TreeMap<>())
                                    .put(name, toByteArray());
                        }
                    };
                }
            };
        }
    }
}
