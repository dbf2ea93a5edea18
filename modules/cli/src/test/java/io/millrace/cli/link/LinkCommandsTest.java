package io.millrace.cli.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.model.link.CutTransaction;
import io.millrace.model.link.Difference;
import io.millrace.model.link.Lag;
import io.millrace.model.link.LinkAnswer;
import io.millrace.model.link.LinkRequest;
import io.millrace.model.link.LinkSpec;
import io.millrace.model.link.LinkStatus;
import io.millrace.model.link.MirrorState;
import io.millrace.model.link.MirrorStatus;
import io.millrace.model.link.NamePatterns;
import io.millrace.model.link.PartitionStatus;
import io.millrace.model.link.PartitionStatus.State;
import io.millrace.model.link.PlanItem;
import io.millrace.model.link.SourceConfig;
import io.millrace.model.link.Trouble;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LinkCommandsTest {

    private static final LinkSpec SPEC = LinkSpec.of("east:9092", NamePatterns.ALL, "");
    private static final LinkAnswer PLAN =
            new LinkAnswer.Plan("id", List.of(PlanItem.copied(PlanItem.Kind.TOPIC, "orders", "orders", "")));
    private static final LinkAnswer CHECKED =
            new LinkAnswer.Checked(List.of(new Difference(Difference.Kind.TOPIC, "old", "old is left out", "copy it")));
    private static final LinkAnswer NOTHING_LEFT = new LinkAnswer.Left(List.of());
    private static final LinkAnswer COPYING = link(MirrorState.COPYING, State.COPYING);

    private static PartitionStatus partition(State state, @Nullable Trouble trouble) {
        return new PartitionStatus(state, 5, 5, 0, state == State.COPYING ? Lag.NONE : null, trouble, List.of());
    }

    private static LinkAnswer link(MirrorState state, State partition) {
        return link(state, "", List.of(partition(partition, null)));
    }

    private static LinkAnswer link(
            MirrorState state, String progress, List<PartitionStatus> partitions, Trouble... troubles) {
        var mirror = new MirrorStatus("orders", "orders", state, "", partitions);
        return new LinkAnswer.Statuses(List.of(new LinkStatus(
                "east",
                SPEC,
                "id",
                LinkStatus.State.COPYING,
                mirror.lag(),
                progress,
                List.of(troubles),
                List.of(mirror))));
    }

    private static void assertContains(String text, String... parts) {
        for (var part : parts) assertTrue(text.contains(part), () -> part + " is missing in:\n" + text);
    }

    @Test
    void aLoginIsNotTakenAsAnArgument() throws Exception {
        for (var command : List.of(new LinkCreate(), new LinkAlter(), new LinkReverse())) {
            var run = new ScriptedLinks()
                    .run(command, "east --from amqp://ann:secret@mq")
                    .exits(2);
            assertContains(run.err(), "takes no login");
            assertFalse(run.err().contains("secret"), run.err());
        }
    }

    @Test
    void everyOptionOfCreateReachesTheCluster() throws Exception {
        var cluster = new ScriptedLinks(PLAN, CHECKED);

        cluster.run(
                        new LinkCreate(),
                        "east --from east --topics a* b,c --exclude ab --groups g* --exclude-groups gh"
                                + " --prefix e. --no-schemas --acls --start 1970-01-02 --rate 2MB/s --dry-run")
                .exits(0);

        var spec = new LinkSpec(
                "east:9092",
                new NamePatterns(List.of("a*", "b", "c"), List.of("ab")),
                "e.",
                new NamePatterns(List.of("g*"), List.of("gh")),
                false,
                true,
                86_400_000,
                2 << 20,
                new TreeMap<>());
        assertEquals(
                List.of(
                        new LinkRequest.Create("east", spec, SourceConfig.NONE, true),
                        new LinkRequest.Check("east", spec, SourceConfig.NONE)),
                cluster.requests);
    }

    @Test
    void alterKeepsTheLoginAndWhatIsNotGiven() throws Exception {
        var cluster = new ScriptedLinks(COPYING, COPYING);

        cluster.run(new LinkAlter(), "east --exclude tmp*").exits(0);

        var spec = LinkSpec.of("east:9092", new NamePatterns(List.of("*"), List.of("tmp*")), "");
        assertEquals(new LinkRequest.Alter("east", spec, null), cluster.requests.getLast());
    }

    @Test
    void anUnknownLagIsNotZero() throws Exception {
        var silent = link(MirrorState.COPYING, State.WAITING);

        assertContains(
                new ScriptedLinks(silent).run(new LinkStatusCommand(), "east").out(), "lag       unknown");
        var json = new ScriptedLinks(silent)
                .run(new LinkStatusCommand(), "east --json")
                .out();
        assertContains(json, "\"lagRecords\":null,\"lagMs\":null");
        assertFalse(json.contains("\"lagRecords\":0"), json);
    }

    @Test
    void aStoppedPartitionIsFoundAmongAThousandThatWait() throws Exception {
        var partitions = new ArrayList<PartitionStatus>();
        for (int i = 0; i < 1_000; i++)
            partitions.add(partition(State.WAITING, Trouble.passing(i < 500 ? "no answer" : "reason " + i)));
        partitions.add(partition(State.STOPPED, new Trouble("a gap", "skip it")));
        var link = link(MirrorState.COPYING, "", partitions);

        var run = new ScriptedLinks(link).run(new LinkStatusCommand(), "east").exits(1);

        assertContains(
                run.out(),
                "stopped: orders [1000]: a gap\n  skip it\n",
                "waiting: orders [0-499]: no answer",
                "and 482 more reasons");
        assertTrue(run.lines().size() < 40, run::out);
        assertContains(
                new ScriptedLinks(link)
                        .run(new LinkStatusCommand(), "east --all")
                        .out(),
                "reason 999");
    }

    @Test
    void aPromotionIsFollowedUntilThePartitionsAreWritable() throws Exception {
        var cluster = new ScriptedLinks(
                COPYING,
                CHECKED,
                COPYING,
                NOTHING_LEFT,
                link(MirrorState.HOLDING, State.COPYING),
                new LinkAnswer.Failed(Errors.NOT_CONTROLLER, "no controller"),
                link(MirrorState.PROMOTED, State.WAITING),
                link(
                        MirrorState.PROMOTED,
                        "",
                        List.of(partition(State.WRITABLE, null)),
                        Trouble.passing("stray records")));

        var run = cluster.run(new LinkPromote(), "east --yes").exits(0);

        assertEquals(new LinkRequest.Promote("east", NamePatterns.ALL, 60_000), cluster.requests.get(4));
        assertContains(run.err(), "warning: old is left out", "copy it");
        assertContains(run.out(), "promoted 1 topic with 1 partition", "warning: stray records");
    }

    @Test
    void aRollbackFailsWithItsReason() throws Exception {
        var cluster = new ScriptedLinks(
                COPYING,
                new LinkAnswer.Failed(Errors.INVALID_REQUEST, "an older release"),
                COPYING,
                NOTHING_LEFT,
                link(MirrorState.HOLDING, State.COPYING),
                link(MirrorState.COPYING, "a transaction is open", List.of(partition(State.COPYING, null))));

        assertContains(cluster.run(new LinkPromote(), "east --yes").exits(1).err(), "a transaction is open");
    }

    @Test
    void aFailoverReportsWhatIsMissingAndWhatWasAborted() throws Exception {
        var cut = new PartitionStatus(State.WRITABLE, 5, 12, 1_000, null, null, List.of(new CutTransaction(42, 3)));
        var cluster = new ScriptedLinks(
                COPYING, link(MirrorState.FAILED_OVER, State.WAITING), link(MirrorState.FAILED_OVER, "", List.of(cut)));

        assertContains(
                cluster.run(new LinkFailover(), "east --yes").exits(0).out(),
                "known to be missing: 7 records",
                "after 1970-01-01T00:00:01.000Z",
                "orders [0]: producer 42, from offset 3");
    }

    @ParameterizedTest
    @CsvSource({"east, 2", "east --dry-run --yes, 0"})
    void nothingChangesWithoutConfirmationOrInADryRun(String arguments, int exitCode) throws Exception {
        var checked = new ScriptedLinks(COPYING, CHECKED, COPYING, NOTHING_LEFT);
        checked.run(new LinkPromote(), arguments).exits(exitCode);
        assertEquals(new LinkRequest.FindUncopied("east", NamePatterns.ALL), checked.requests.getLast());
        var deleted = new ScriptedLinks(COPYING, COPYING, NOTHING_LEFT);
        deleted.run(new LinkDelete(), arguments).exits(exitCode);
        assertEquals(new LinkRequest.FindUncopied("east", null), deleted.requests.getLast());
        for (var command : List.of(new LinkFailover(), new LinkResume())) {
            var cluster = new ScriptedLinks(COPYING);
            cluster.run(command, arguments + (command instanceof LinkResume ? " --truncate" : ""))
                    .exits(exitCode);
            assertEquals(List.of(new LinkRequest.Describe("east")), cluster.requests);
        }
        var source = new ScriptedLinks(PLAN);
        source.run(new LinkReverse(), arguments + " --from west:1").exits(exitCode);
        assertEquals(
                List.of(new LinkRequest.Reverse("east", "west:1", SourceConfig.NONE, NamePatterns.ALL, true)),
                source.requests);
        var fenced = new ScriptedLinks(PLAN);
        fenced.run(new LinkUnfence(), arguments).exits(exitCode);
        assertEquals(List.of(new LinkRequest.Unfence(NamePatterns.of("east"), true)), fenced.requests);
    }

    @Test
    void anOlderNodeCannotTellWhatADeletionLeaves() throws Exception {
        var cluster = new ScriptedLinks(COPYING, COPYING, new LinkAnswer.Failed(Errors.INVALID_REQUEST, "unknown"));

        assertContains(cluster.run(new LinkDelete(), "east --yes").exits(2).err(), "cannot be told");
    }

    @Test
    void aMisspeltTopicStopsTheWholeCutover() throws Exception {
        assertContains(
                new ScriptedLinks(COPYING)
                        .run(new LinkPromote(), "east --yes --topics orders paymnts")
                        .exits(4)
                        .err(),
                "paymnts");
    }

    @Test
    void aComparisonEndsAtItsFirstEndAndFailsWithADifference() throws Exception {
        var cluster = new ScriptedLinks(
                COPYING,
                new LinkAnswer.Verified(3, 5, 2, 0, List.of("offset 1 differs")),
                new LinkAnswer.Verified(6, 9, 3, 0, List.of()),
                CHECKED);

        assertContains(
                cluster.run(new LinkVerify(), "east").exits(1).out(),
                "orders, partition 0: offset 1 differs",
                "5 equal records, 1 difference",
                "not compared: old is left out");
        assertEquals(new LinkRequest.Verify("east", "orders", 0, 3), cluster.requests.get(2));
    }

    @Test
    void aCheckFailsIfAnythingWouldDiffer() throws Exception {
        assertContains(
                new ScriptedLinks(CHECKED)
                        .run(new LinkCheckCommand(), "east")
                        .exits(1)
                        .out(),
                "topic: old is left out\n  copy it");
        assertContains(
                new ScriptedLinks(new LinkAnswer.Checked(List.of()))
                        .run(new LinkCheckCommand(), "east --json")
                        .exits(0)
                        .out(),
                "{\"differences\":[]}");
    }

    @Test
    void aTopicThatIsNotCopiedFailsStatusAndVerifyUnlessOthersAreSelected() throws Exception {
        var lacking = link(
                MirrorState.COPYING,
                "",
                List.of(partition(State.COPYING, null)),
                Trouble.passing("its name is taken").asOmissionOf("payments"));
        var equal = new LinkAnswer.Verified(5, 5, 5, 0, List.of());

        assertContains(
                new ScriptedLinks(lacking)
                        .run(new LinkStatusCommand(), "east --json")
                        .exits(1)
                        .out(),
                "\"uncopiedTopics\":[\"payments\"]");
        assertContains(
                new ScriptedLinks(lacking, equal, CHECKED)
                        .run(new LinkVerify(), "east")
                        .exits(1)
                        .out(),
                "not being copied: payments");
        new ScriptedLinks(lacking)
                .run(new LinkStatusCommand(), "east --topics orders")
                .exits(0);
        new ScriptedLinks(lacking, equal, CHECKED)
                .run(new LinkVerify(), "east --topics orders")
                .exits(0);
    }
}
