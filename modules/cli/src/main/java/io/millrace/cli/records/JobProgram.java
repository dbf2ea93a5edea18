package io.millrace.cli.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.cli.command.StandardOutput;
import io.millrace.json.Json;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/// The program of `consume --exec`: a shell command that gets one job on standard input, and the facts about the
/// job in environment variables. It shares standard output and standard error with this process.
///
/// @param printer has the format of standard input. Plain text is the value alone, without a delimiter
record JobProgram(String command, RecordPrinter printer) {

    private static final String PREFIX = "MILLRACE_JOB_";

    /// A longer variable is left out, because the system would refuse to start the program.
    private static final int MAX_VARIABLE_CHARS = 16 << 10;

    /// The JVM writes variables in the encoding of the locale, which would change other characters than ASCII.
    private static final boolean HAS_UTF8_VARIABLES = UTF_8.name().equals(System.getProperty("sun.jnu.encoding"));

    /// Starts the program, and writes its input on another thread.
    Process start(ConsumerRecord<byte[], byte[]> job) throws IOException {
        var input = input(job);
        var builder = new ProcessBuilder("/bin/sh", "-c", command)
                .redirectOutput(Redirect.INHERIT)
                .redirectError(Redirect.INHERIT);
        builder.environment().keySet().removeIf(name -> name.startsWith(PREFIX));
        variables(job).forEach((name, value) -> {
            if (value.length() <= MAX_VARIABLE_CHARS) builder.environment().put(PREFIX + name, value);
        });
        var process = builder.start();
        Thread.ofPlatform().name("job-input").daemon().start(() -> write(input, process));
        return process;
    }

    private byte[] input(ConsumerRecord<byte[], byte[]> job) {
        if (printer.printsOnlyValues()) return Objects.requireNonNullElse(job.value(), new byte[0]);
        var bytes = new ByteArrayOutputStream();
        var out = new StandardOutput(bytes);
        printer.to(out).print(job);
        out.flush();
        return bytes.toByteArray();
    }

    private static void write(byte[] input, Process process) {
        try (var stream = process.getOutputStream()) {
            stream.write(input);
        } catch (IOException _) {
            // A program need not read its input. Its exit code says whether the job is done.
        }
    }

    private static Map<String, String> variables(ConsumerRecord<byte[], byte[]> job) {
        var variables = new HashMap<String, String>();
        variables.put("TOPIC", job.topic());
        variables.put("PARTITION", Integer.toString(job.partition()));
        variables.put("OFFSET", Long.toString(job.offset()));
        variables.put("TIMESTAMP", Long.toString(job.timestamp()));
        job.deliveryCount().ifPresent(count -> variables.put("DELIVERY", count.toString()));
        variables.put(
                "HEADERS",
                toAscii(Json.toJson(RecordPrinter.headersToJson(job.headers().toArray()))));
        if (job.value() == null) variables.put("NULL", "1");
        if (job.key() == null) return variables;
        variables.put("KEY_BASE64", Base64.getEncoder().encodeToString(job.key()));
        var key = Codec.utf8(job.key());
        if (key != null && key.chars().allMatch(c -> c > 0 && (c < 0x80 || HAS_UTF8_VARIABLES)))
            variables.put("KEY", key);
        return variables;
    }

    private static String toAscii(String json) {
        return json.chars()
                .mapToObj(c -> c < 0x80 ? Character.toString(c) : "\\u%04x".formatted(c))
                .collect(Collectors.joining());
    }
}
