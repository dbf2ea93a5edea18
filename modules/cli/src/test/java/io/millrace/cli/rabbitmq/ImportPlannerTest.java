package io.millrace.cli.rabbitmq;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/// What becomes of definitions. They are written with single quotes here.
class ImportPlannerTest {

    private static ImportPlan plan(String json) {
        return ImportPlanner.plan(DefinitionsReader.read(json.replace('\'', '"'), null), "");
    }

    private static void assertReports(ImportPlan plan, String... beginnings) {
        var lines = plan.remarks().stream().map(ReportLine::text).toList();
        for (var beginning : beginnings)
            assertTrue(lines.stream().anyMatch(line -> line.startsWith(beginning)), beginning + " in " + lines);
    }

    @Test
    void onePolicyAppliesAndTheLowestLimitCounts() {
        var plan = plan("""
                {'rabbit_version':'3.8.9',
                 'queues':[{'name':'a','arguments':[]},
                           {'name':'ab','arguments':{'x-message-ttl':'9000','x-max-priority':5}},
                           {'name':'q','type':'quorum','arguments':{'x-delivery-limit':-1}}],
                 'policies':[{'pattern':'','priority':0,'definition':{'message-ttl':100,'delivery-limit':7}},
                             {'pattern':'b$','apply-to':'queues','priority':1,'definition':{'message-ttl':5000}},
                             {'pattern':'.*','apply-to':'exchanges','priority':9,'definition':{}}],
                 'parameters':[{'component':'operator_policy','value':[['pattern','.'],['apply-to','quorum_queues'],
                                ['definition',[['delivery-limit',3],['message-ttl',200]]]]}]}""");

        assertEquals(
                List.of("100 7 false", "5000 9 true", "100 3 false"),
                plan.queues().stream()
                        .map(ImportPlan.PlannedQueue::settings)
                        .map(settings -> settings.ttlMs() + " " + settings.retries() + " " + settings.priority())
                        .toList());
    }

    @Test
    void noQueueLosesMessagesToTheTimeToLiveOfAnother() {
        var plan = plan("""
                {'queues':[{'name':'a','arguments':{'x-message-ttl':10}},{'name':'b'}],
                 'bindings':[{'source':'amq.fanout','destination':'a'},{'source':'amq.fanout','destination':'b'},
                             {'source':'amq.topic','destination':'a'},{'source':'','destination':'b'}]}""");

        assertEquals(
                List.of("0", "10"),
                plan.topics().stream()
                        .map(topic -> topic.config().get("delivery.ttl.ms"))
                        .toList());
        assertReports(
                plan,
                "differs  queue a: message-ttl=10: not applied to topic amq.fanout",
                "differs  queue a: its workers subscribe to a and a.amq.topic");
    }

    @Test
    void namesBecomeValidAndDistinct() {
        var plan = plan("""
                {'exchanges':[{'name':'a.b','type':'direct'},{'name':'__consumer_offsets','type':'direct'}],
                 'queues':[{'name':'a b'},{'name':'a-b'},{'name':'a.b'},{'name':'a:b'},{'name':'a_b'},
                           {'name':'dlq.z'},{'name':'z'},{'name':'%s'}]}""".formatted("z".repeat(255)));

        assertEquals(
                List.of("a-b.queue", "a-b", "a.b", "a-b-00017389", "a_b.queue", "dlq.z.queue", "z", "z".repeat(230)),
                plan.queues().stream().map(ImportPlan.PlannedQueue::name).toList());
        assertReports(
                plan,
                "differs  exchange a.b: is called a.b.exchange",
                "differs  exchange __consumer_offsets: is called x__consumer_offsets");
    }

    @Test
    void whatIsNotImportedHasALineWithoutSecrets() {
        var plan = plan("""
                {'users':[{'name':'app','password_hash':'secret'}],'permissions':[{'user':'app','vhost':'/'}],
                 'parameters':[{'component':'shovel','name':'s','value':{'src-uri':'amqp://u:secret@h'}}],
                 'exchanges':[{'name':'e','type':'topic','arguments':{'alternate-exchange':'h'}},
                              {'name':'h','type':'x-consistent-hash'}],
                 'queues':[{'name':'shard'},{'name':'q','durable':false,'arguments':
                            {'x-max-length':5,'x-dead-letter-exchange':'e','x-delivery-limit':20,'x-new':1}}],
                 'bindings':[{'source':'e','destination':'h','destination_type':'exchange'},
                             {'source':'h','destination':'shard'},{'source':'gone','destination':'q'}]}""");

        assertReports(
                plan,
                "differs  user app: its password",
                "differs  user app: its permissions",
                "differs  shovel s",
                "differs  exchange e: alternate-exchange=h",
                "differs  binding e -> h",
                "differs  binding gone -> q",
                "failed   queue shard",
                "differs  queue q: it is durable",
                "differs  queue q: max-length=5",
                "differs  queue q: dead-letter-exchange=e",
                "differs  queue q: delivery-limit=20",
                "differs  queue q: new=1");
        assertFalse(plan.toString().contains("secret"));
    }

    @Test
    void whatBridgesAndRabbitMqDeclareIsLeftOut() {
        var plan = plan("""
                {'exchanges':[{'name':'amq.rabbitmq.log','type':'topic'},{'name':'millrace.a.refused','type':'fanout'},
                              {'name':'millrace.0123456789abcdef.via','type':'fanout'}],
                 'queues':[{'name':'millrace.a.refused'},{'name':'SHADOW'},{'name':'SHADOW.dropped'},
                           {'name':'SHADOW.classic'},{'name':'SHADOW.probe'}],
                 'bindings':[{'source':'amq.topic','destination':'SHADOW'}]}""".replace("SHADOW", "millrace.a." + new Uuid(7, -7)));

        assertEquals(new ImportPlan(List.of(), List.of(), List.of()), plan);
    }

    @Test
    void headersAreComparedAsABridgeWritesThem() {
        var plan = plan("""
                {'queues':[{'name':'q'},{'name':'binary'}],
                 'bindings':[{'source':'amq.match','destination':'q','arguments':{'a':'undefined','b':[1,true],'c':1.0e10}},
                             {'source':'amq.match','destination':'binary','arguments':{'a':'Not UTF-8, base64 is: /w=='}}]}""");

        var view = plan.queues().getFirst().views().getFirst().detail();
        assertTrue(view.endsWith("(EXISTS \"a\" AND \"b\" = '[\"1\",\"true\"]' AND \"c\" = '1.0E10')"), view);
        assertReports(plan, "failed   queue binary", "differs  binding amq.match -> q");
    }

    @Test
    void aQueueWithTooManyBindingsFails() {
        var bindings = IntStream.range(0, 900)
                .mapToObj("{'source':'amq.direct','destination':'q','routing_key':'%d'}"::formatted)
                .toList();
        var plan = plan("{'queues':[{'name':'q'}],'bindings':" + bindings + "}");

        assertEquals(List.of(), plan.queues());
        assertReports(plan, "failed   queue q: its bindings to amq.direct do not fit");
    }

    @Test
    void oneOfSeveralVirtualHostsMustBeChosen() {
        var json = "{'queues':[{'name':'a','vhost':'/'},{'name':'b','vhost':'shop'}]}".replace('\'', '"');

        assertEquals("choose one of its virtual hosts with --vhost: /, shop", refusal(json));
        assertThrows(IllegalArgumentException.class, () -> DefinitionsReader.read(json, "shp"));
        assertEquals(
                List.of("b"),
                DefinitionsReader.read(json, "shop").queues().stream()
                        .map(Definitions.Queue::name)
                        .toList());
    }

    @Test
    void otherFilesAreRefusedWithThePlace() {
        assertEquals("entry 2 of \"queues\": \"name\" is missing", refusal("{'queues':[{'name':'a'},{}]}"));
        assertEquals("it has no \"exchanges\", \"queues\" or \"bindings\"", refusal("{'error':'not_authorised'}"));
    }

    private static String refusal(String json) {
        return String.valueOf(
                assertThrows(IllegalArgumentException.class, () -> plan(json)).getMessage());
    }
}
