package io.millrace.cli;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/// Runs [CliScenario], [GroupCommandSteps], [ShareGroupCommandSteps], [TxnCommandSteps] and [DlqCommandSteps] against
/// the broker at `-Dmillrace.test.bootstrap=HOST:PORT`, which may be any that speaks Kafka's protocol. With
/// `-Dmillrace.test.data=DIRECTORY` it also checks the log files there.
@EnabledIfSystemProperty(named = "millrace.test.bootstrap", matches = ".+")
class CliAgainstBrokerTest {

    private static final String BOOTSTRAP = System.getProperty("millrace.test.bootstrap", "");

    private final CliScenario scenario = new CliScenario(BOOTSTRAP);
    private final GroupCommandSteps groups = new GroupCommandSteps(BOOTSTRAP);
    private final ShareGroupCommandSteps shareGroups = new ShareGroupCommandSteps(BOOTSTRAP);
    private final TxnCommandSteps transactions = new TxnCommandSteps(BOOTSTRAP);
    private final DlqCommandSteps deadLetters = new DlqCommandSteps(BOOTSTRAP);

    @Test
    void cluster() {
        scenario.cluster();
    }

    @Test
    void topics() {
        scenario.topics();
    }

    @Test
    void producesAndConsumes() {
        scenario.producesAndConsumes();
    }

    @Test
    void formats() {
        scenario.formats();
    }

    @Test
    void codecs() {
        scenario.codecs();
    }

    @Test
    void positions() {
        scenario.positions();
    }

    @Test
    void deletesRecords() {
        scenario.deletesRecords();
    }

    @Test
    void warnings() {
        scenario.warnings();
    }

    @Test
    void files() throws Exception {
        scenario.files();
    }

    @Test
    void follow() throws Exception {
        scenario.follow();
    }

    @Test
    void groups() {
        groups.groups();
    }

    @Test
    void commitsPositionsWithoutRecords() throws Exception {
        groups.commitsPositionsWithoutRecords();
    }

    @Test
    void groupsWithMembers() {
        groups.groupsWithMembers();
    }

    @Test
    void groupsWithConsumerProtocol() {
        groups.groupsWithConsumerProtocol();
    }

    @Test
    void undoesOffsetChanges() throws Exception {
        groups.undoesOffsetChanges();
    }

    @Test
    void membersOfShareGroupsAreDescribed() {
        shareGroups.membersAreDescribed();
    }

    @Test
    void offsetsOfShareGroupsAreChanged() {
        shareGroups.offsetsAreChanged();
    }

    @Test
    void recordsOfShareGroupsAreConsumed() {
        shareGroups.recordsAreConsumed();
    }

    @Test
    void earlierRecordsOfShareGroupsAreExplained() throws Exception {
        shareGroups.earlierRecordsAreExplained();
    }

    @Test
    void groupsOfOtherTypesAreExplained() {
        shareGroups.groupsOfOtherTypesAreExplained();
    }

    @Test
    void lastRecordsAreBeforeMarkers() {
        transactions.lastRecordsAreBeforeMarkers();
    }

    @Test
    void transactions() {
        transactions.transactions();
    }

    /// Only with `-Dmillrace.test.alone=true`, since it disturbs other users of the broker.
    @Test
    @EnabledIfSystemProperty(named = "millrace.test.alone", matches = "true")
    void hangingTransactions() {
        transactions.hangingTransactions();
    }

    @Test
    void deadLetters() {
        deadLetters.deadLetters();
    }

    @Test
    void configs() {
        scenario.configs();
    }

    @Test
    void refusals() {
        scenario.refusals();
    }

    @Test
    @EnabledIfSystemProperty(named = "millrace.test.data", matches = ".+")
    void logs() {
        scenario.logs(Path.of(System.getProperty("millrace.test.data", "")));
    }
}
