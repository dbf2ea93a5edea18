package io.millrace.acceptance;

import io.millrace.cli.AdviceSteps;
import io.millrace.cli.CliScenario;
import io.millrace.cli.DlqCommandSteps;
import io.millrace.cli.GroupCommandSteps;
import io.millrace.cli.ShareGroupCommandSteps;
import io.millrace.cli.TxnCommandSteps;
import io.millrace.cli.ViewCommandSteps;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.function.Executable;

/// Runs the command tests of the module `cli` against the broker.
@ExtendWith(SharedBroker.class)
@Tag("full")
@Tag("commands")
@Slow
class CliCommandsScenario {

    private record Command(String name, Executable test) {}

    @TestFactory
    Stream<DynamicTest> everyCommand(BrokerProcess broker) {
        var cli = new CliScenario(broker.bootstrap());
        var groups = new GroupCommandSteps(broker.bootstrap());
        var shareGroups = new ShareGroupCommandSteps(broker.bootstrap());
        var transactions = new TxnCommandSteps(broker.bootstrap());
        var deadLetters = new DlqCommandSteps(broker.bootstrap());
        return Stream.of(
                        new Command("cluster", cli::cluster),
                        new Command("topics", cli::topics),
                        new Command("produce and consume", cli::producesAndConsumes),
                        new Command("formats", cli::formats),
                        new Command("codecs", cli::codecs),
                        new Command("offsets and positions", cli::positions),
                        new Command("deletes records", cli::deletesRecords),
                        new Command("warnings", cli::warnings),
                        new Command("files", cli::files),
                        new Command("follow", cli::follow),
                        new Command("groups", groups::groups),
                        new Command("offsets without records", groups::commitsPositionsWithoutRecords),
                        new Command("groups with members", groups::groupsWithMembers),
                        new Command("groups of the consumer protocol", groups::groupsWithConsumerProtocol),
                        new Command("offsets are restored", groups::undoesOffsetChanges),
                        new Command("share groups", shareGroups::membersAreDescribed),
                        new Command("offsets of share groups", shareGroups::offsetsAreChanged),
                        new Command("records of share groups", shareGroups::recordsAreConsumed),
                        new Command("earlier records of share groups", shareGroups::earlierRecordsAreExplained),
                        new Command("groups of other types", shareGroups::groupsOfOtherTypesAreExplained),
                        new Command("last records before markers", transactions::lastRecordsAreBeforeMarkers),
                        new Command("transactions", transactions::transactions),
                        new Command("dead letters", deadLetters::deadLetters),
                        new Command("configs", cli::configs),
                        new Command("invalid arguments", cli::refusals))
                .map(command -> DynamicTest.dynamicTest(command.name(), command.test()));
    }

    @Test
    @MillraceOnly("Kafka has no views")
    void views(BrokerProcess broker) {
        new ViewCommandSteps(broker.bootstrap()).views();
    }

    @Test
    @MillraceOnly("some of the commands are")
    void advisedCommandsWork(BrokerProcess broker) {
        var steps = new AdviceSteps(broker.bootstrap());
        steps.advisedQueriesWork();
        steps.advisedChangesHelp();
    }

    @Test
    void hangingTransactions() {
        try (var broker = BrokerProcess.start(Map.of())) {
            new TxnCommandSteps(broker.bootstrap()).hangingTransactions();
        }
    }

    /// `millrace log` finds no corruption in the files of a broker, after a kill and after a clean shutdown.
    @Test
    @MillraceOnly("Kafka's log directories contain more than partitions")
    void logFilesAreNotCorrupt() throws Exception {
        try (var broker = BrokerProcess.start(Map.of())) {
            var cli = new CliScenario(broker.bootstrap());
            cli.codecs();
            new GroupCommandSteps(broker.bootstrap()).groups();
            broker.kill9();
            cli.logs(broker.dataDir());
            broker.restart();
            broker.terminate();
            cli.logs(broker.dataDir());
        }
    }
}
