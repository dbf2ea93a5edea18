import java.lang.reflect.InvocationTargetException;
import java.util.ArrayList;
import java.util.Arrays;
import org.apache.kafka.common.utils.Exit;

/// Runs commands of Kafka's tools in one process, because starting Java takes longer than most of them.
///
/// Each argument is a command: the class below `org.apache.kafka.tools`, or in `kafka.admin`, and its arguments,
/// separated by blanks. A line `exit CODE` follows the output of each.
class KafkaCommands {

    private static final class Ended extends RuntimeException {}

    public static void main(String[] commands) throws Exception {
        System.setErr(System.out);
        for (var command : commands) System.out.println("exit " + run(command.split(" ")));
        Runtime.getRuntime().halt(0);
    }

    private static int run(String[] words) throws Exception {
        var codes = new ArrayList<Integer>(); // some tools catch what ends them, and end again
        Exit.setExitProcedure((code, message) -> {
            codes.add(code);
            throw new Ended();
        });
        var name = words[0].startsWith("kafka.admin.") ? words[0] : "org.apache.kafka.tools." + words[0];
        var main = Class.forName(name).getMethod("main", String[].class);
        try {
            main.invoke(null, (Object) Arrays.copyOfRange(words, 1, words.length));
        } catch (InvocationTargetException e) {
            if (codes.isEmpty()) throw e;
        }
        return codes.isEmpty() ? 0 : codes.getFirst();
    }
}
