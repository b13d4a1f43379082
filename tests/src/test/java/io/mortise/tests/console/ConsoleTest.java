// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.console;

import static io.mortise.tests.console.ExampleLoad.bytes;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5Publish;
import com.rabbitmq.client.Channel;

import io.mortise.spi.testing.Await;
import io.mortise.tests.distribution.Shipped;
import io.mortise.tests.process.AdminClient;
import io.mortise.tests.process.BrokerProcess;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * One broker from its first start on, seen through the console: each test goes on with what those
 * before it left. {@code -Dmortise.screenshots=true} writes the README's screenshots.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@Tag("system")
final class ConsoleTest {
    private static final TopicPartition NUMBERS = new TopicPartition("numbers", 0);
    private static final String RIGHT_TO_LEFT = Character.toString(0x202e);
    private static final String LEVEL = "=<img src=x onerror=alert(1)>  " + RIGHT_TO_LEFT + "\"'";
    private static final String NAME = LEVEL + "/../%2F?a&b#c+";
    private static final String CONTROLS = "\u001b[31m\0\n";

    private Path directory;
    private BrokerProcess broker;
    private Browser browser;
    private RealClients clients;
    private ExampleLoad load;
    private Admin admin;
    private KafkaProducer<String, String> producer;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        this.directory = directory;
        // It lives for a minute: C1 alone and cheap hashes leave the processor to the browser.
        broker =
                new BrokerProcess(
                                directory,
                                """
                                plugins: {auth-builtin: {iterations: 10000}}
                                monitoring: {oldTransactionSeconds: 1}
                                """)
                        .under("env", "MORTISE_JAVA_OPTS=-XX:TieredStopAtLevel=1");
        browser = new Browser(broker);
        broker.start();
        clients = new RealClients(broker);
    }

    @AfterAll
    void stop() throws Exception {
        try (var _ = broker;
                var _ = browser;
                var _ = clients;
                var _ = load) {
            // Closes those that were made, the last first.
        }
    }

    @Test
    @Order(1)
    void noPageIsInMemoryBeforeTheFirstVisit() throws Exception {
        Path dump = directory.resolve("heap.hprof");
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        var command =
                new ProcessBuilder(
                        jcmd, Long.toString(broker.pid()), "GC.heap_dump", dump.toString());
        assertThat(command.start().waitFor()).isZero();
        String heap = Files.readString(dump, ISO_8859_1);
        Path bundle =
                Shipped.bundles().stream()
                        .filter(it -> it.toString().contains("-admin-console-"))
                        .findFirst()
                        .orElseThrow();
        try (FileSystem jar = FileSystems.newFileSystem(bundle);
                Stream<Path> assets = Files.list(jar.getPath("console/assets"))) {
            List<Path> files = assets.toList();
            assertThat(files).anyMatch(it -> it.toString().endsWith(".js.gz"));
            for (Path file : files) {
                assertThat(heap.contains(Files.readString(file, ISO_8859_1)))
                        .as("%s is in the heap", file)
                        .isFalse();
            }
            assertThat(jar.getPath("console/licences.txt"))
                    .content()
                    .contains("preact", "uplot", "chart.js", "MIT");
        }
        browser.step("firstVisit");
    }

    @Test
    @Order(2)
    void aLinkLogsInOnceAndEmptyPagesSayWhatToDo() throws Exception {
        Await.until("the notice", () -> broker.log().contains("Console: "));
        assertThat(broker.log()).doesNotContain("#token=");
        String token = newToken();
        browser.step("logInByLink", token);
        browser.step("emptyPages");
        browser.step("visit", "overview");
        browser.step("aLinkWorksOnce", token);
        browser.step("logInByLink", newToken());
    }

    private String newToken() throws IOException, InterruptedException {
        return Browser.token(broker.command("console"));
    }

    @Test
    @Order(3)
    void showsLiveRatesOfEveryProtocol() throws Exception {
        load = new ExampleLoad(broker);
        browser.step("liveRates");
        boolean forReadme = Boolean.getBoolean("mortise.screenshots");
        if (forReadme) {
            Thread.sleep(Duration.ofMinutes(3)); // the charts get a past
        }
        browser.step(
                "screenshots",
                forReadme ? Browser.ROOT.resolve("docs/images") : Browser.FOLDER,
                ExamplePlugin.JAR);
        load.quiet();
    }

    @Test
    @Order(4)
    void everyPageIsAccessibleInLightAndDarkAndFitsAPhone() throws Exception {
        browser.step("everyPageIsAccessible");
        browser.step("everyPageFitsAPhone");
        browser.step("keyboardAndDarkMode");
    }

    @Test
    @Order(5)
    void showsMessagesByWhicheverProtocolTheyCame() throws Exception {
        admin = clients.admin();
        producer = clients.producer("tester");
        createTopics("greetings", "numbers", "large", "hostile");
        Mqtt5BlockingClient mqtt = clients.mqtt("greeter");
        mqtt.connect();
        mqtt.publishWith()
                .topic("greetings/a")
                .qos(MqttQos.AT_LEAST_ONCE)
                .payload(bytes("by MQTT"))
                .send();
        producer.send(new ProducerRecord<>("greetings", "b", "by Kafka")).get();
        Channel amqp = clients.amqp("greeter");
        amqp.queueBind(amqp.queueDeclare().getQueue(), "amq.topic", "greetings.#");
        amqp.basicPublish("amq.topic", "greetings.c", null, bytes("by AMQP"));
        amqp.waitForConfirmsOrDie();
        browser.step("messagesOfEveryProtocol");
    }

    private void createTopics(String... names) throws Exception {
        admin.createTopics(Stream.of(names).map(it -> new NewTopic(it, 1, (short) 1)).toList())
                .all()
                .get();
    }

    @Test
    @Order(6)
    void createsChangesAndDeletesATopic() throws Exception {
        browser.step("manageTopic");
        assertThat(admin.listTopics().names().get()).doesNotContain("scratch");
    }

    @Test
    @Order(7)
    void whatItPublishesReachesClients() throws Exception {
        Mqtt5BlockingClient subscriber = clients.mqtt("listener");
        subscriber.connect();
        try (var inbox = subscriber.publishes(MqttGlobalPublishFilter.ALL)) {
            browser.step("publish");
            subscriber
                    .subscribeWith()
                    .topicFilter("greetings/console")
                    .qos(MqttQos.EXACTLY_ONCE)
                    .send();
            Mqtt5Publish retained = inbox.receive();
            assertThat(retained.getPayloadAsBytes())
                    .asString(ISO_8859_1)
                    .startsWith("{\"id\":23958446825181076828,");
            assertThat(retained.getQos()).isEqualTo(MqttQos.EXACTLY_ONCE);
            assertThat(retained.getUserProperties().asList().getFirst().getValue().toString())
                    .isEqualTo("€");
        }
    }

    @Test
    @Order(8)
    void findsMessagesByOffsetTimeKeyAndText() throws Exception {
        LocalDate day = LocalDate.now(ZoneOffset.UTC).minusDays(1);
        long midnight = day.atStartOfDay(ZoneOffset.UTC).toInstant().toEpochMilli();
        for (int i = 0; i < 120; i++) {
            producer.send(
                    new ProducerRecord<>(
                            "numbers", 0, midnight + i * 60_000L, "k" + i % 10 + "/v", "n" + i));
        }
        producer.send(new ProducerRecord<>("large", "x".repeat(900_000) + "end"));
        producer.flush();
        browser.step("findMessages", day);
        browser.step("aLargeMessageIsCutOnShowAndWholeInExports");
    }

    @Test
    @Order(9)
    void showsClientsAndEndsConnectionsAndSessions() throws Exception {
        browser.step("clientsOfEveryProtocol");
        Mqtt5BlockingClient unwanted = clients.mqtt("unwanted");
        unwanted.connect();
        browser.step("closeClient", "unwanted");
        Await.until("the end of the connection", () -> !unwanted.getState().isConnected());

        Mqtt5BlockingClient stuck = clients.mqtt("stuck");
        stuck.connectWith().sessionExpiryInterval(600).send();
        try (var unacknowledged = stuck.publishes(MqttGlobalPublishFilter.ALL, true)) {
            stuck.subscribeWith().topicFilter("alarms/#").qos(MqttQos.AT_LEAST_ONCE).send();
            stuck.publishWith().topic("alarms/fire").qos(MqttQos.AT_LEAST_ONCE).send();
            unacknowledged.receive();
            browser.step("deleteSession", "stuck");
        }
        Await.until("the end of the connection", () -> !stuck.getState().isConnected());
        assertThat(clients.mqtt("stuck").connectWith().cleanStart(false).send().isSessionPresent())
                .isFalse();
    }

    @Test
    @Order(10)
    void resetsAGroupAfterAPreview() throws Exception {
        commit("counting", 100);
        browser.step("resetGroup");
        var offsets =
                admin.listConsumerGroupOffsets("counting").partitionsToOffsetAndMetadata().get();
        assertThat(offsets.get(NUMBERS).offset()).isEqualTo(42);
        browser.step("deleteGroup");
    }

    private void commit(String group, long offset) throws Exception {
        admin.alterConsumerGroupOffsets(group, Map.of(NUMBERS, new OffsetAndMetadata(offset)))
                .all()
                .get();
    }

    @Test
    @Order(11)
    void replaysDeadLettersAndPurges() throws Exception {
        browser.step("replayAndPurge", ExampleLoad.DEAD_LETTERS);
        assertThat(clients.amqp("checker").basicGet("invoices", true).getBody())
                .asString(ISO_8859_1)
                .contains("7310");
    }

    @Test
    @Order(12)
    void runsAConnectorMadeWithItsForm() throws Exception {
        browser.step("connector");
        assertThat(broker.data().resolve("connector-file/elsewhere"))
                .isDirectoryContaining("glob:**/numbers-0-*");
        browser.step("deleteConnector");
    }

    @Test
    @Order(13)
    void installsUpgradesAndRemovesADroppedBundle() throws Exception {
        browser.step("plugin", ExamplePlugin.JAR, ExamplePlugin.nextVersion(directory));
    }

    @Test
    @Order(14)
    void theLiveTailIsBoundedAndRestsInAHiddenTab() throws Exception {
        browser.step("startTail");
        sendLive(0, 1);
        browser.step("tailShows", "live0");
        sendLive(1, 3_000);
        browser.step("tailShows", "live2999");
        browser.step("setTab", "hidden");
        sendLive(3_000, 3_001);
        browser.step("setTab", "visible");
        browser.step("tailShows", "live3000");
        browser.step("pauseTail");
    }

    private void sendLive(int from, int to) {
        for (int i = from; i < to; i++) {
            producer.send(new ProducerRecord<>("numbers", "live" + i));
            producer.send(new ProducerRecord<>("numbers", "filtered out"));
        }
        producer.flush();
    }

    @Test
    @Order(15)
    void textOfClientsStaysText() throws Exception {
        String payload =
                "@HYPERLINK(\"x\"),<script>alert(1)</script>" + RIGHT_TO_LEFT + CONTROLS + "end";
        var record = new ProducerRecord<>("hostile", NAME, payload);
        record.headers().add(NAME, bytes(NAME));
        producer.send(record);
        producer.send(new ProducerRecord<>("hostile", "-1.5")).get();
        browser.step("hostileMessages", NAME, payload);

        Mqtt5BlockingClient mqtt = clients.mqtt(NAME);
        mqtt.connectWith()
                .sessionExpiryInterval(600)
                .willPublish()
                .topic(LEVEL + "/will")
                .payload(bytes(NAME))
                .applyWillPublish()
                .send();
        mqtt.subscribeWith().topicFilter(LEVEL + "/filter").send();
        browser.step("hostileClient", NAME, LEVEL);

        commit(NAME + CONTROLS, 1);
        browser.step("hostileGroup", NAME + CONTROLS);

        Channel amqp = clients.amqp("hostile");
        List<String> queues = List.of(NAME + "\u001b", "..", "50% a+b");
        for (String queue : queues) {
            amqp.queueDeclare(queue, true, false, false, null);
            amqp.basicPublish("", queue, null, bytes("in " + queue));
        }
        amqp.waitForConfirmsOrDie();
        browser.step("hostileQueues", queues.toArray());
        browser.step("hostileSettings", LEVEL);
    }

    @Test
    @Order(16)
    void worksWithLongListsOtherTenantsAndBelowAPath() throws Exception {
        createTopics(
                IntStream.range(0, 55).mapToObj("page-%02d"::formatted).toArray(String[]::new));
        browser.step("pagedTopics");

        new AdminClient(broker)
                .call("POST", "/topics?tenant=acme", Map.of("name", "first-of-acme"));
        browser.step("anotherTenant");
        browser.step("tenants");
        browser.step("belowAPath", newToken());
    }

    @Test
    @Order(17)
    void showsWhoReadsATopicAndAsksBeforeDeletingOneThatIsNeeded() throws Exception {
        createTopics("needed");
        Channel amqp = clients.amqp("router");
        amqp.exchangeDeclare(NAME, "direct", false, false, Map.of(NAME, NAME));
        amqp.queueDeclare("routed", true, false, false, null);
        amqp.queueBind("routed", NAME, NAME);
        amqp.queueBind("routed", "amq.topic", "needed.#");
        producer.send(new ProducerRecord<>("needed", "k", "v")).get();
        browser.step("routing", NAME);
        browser.step("consumersAndForcedDeletion");
        assertThat(admin.listTopics().names().get()).doesNotContain("needed");
        assertThat(broker.log()).contains("deleted by force, with the messages for queue 'routed'");

        KafkaConsumer<String, String> consumer = clients.consumer("assigned");
        consumer.subscribe(List.of("numbers"));
        assertThat(consumer.poll(Duration.ofMinutes(1))).isNotEmpty();
        browser.step("assignments");
    }

    @Test
    @Order(18)
    void showsTransactionsAlarmsAndRetainedAndDelayedMessages() throws Exception {
        createTopics("ledger");
        Map<String, Object> settings =
                Map.of(
                        "bootstrap.servers",
                        broker.bootstrap(),
                        "transactional.id",
                        "slow",
                        "client.id",
                        "till-7",
                        "transaction.timeout.ms",
                        600_000);
        try (var slow =
                new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            slow.initTransactions();
            slow.beginTransaction();
            slow.send(new ProducerRecord<>("ledger", "open")).get();
            browser.step("anOpenTransaction");
            slow.commitTransaction();
        }
        browser.step("aCommittedTransaction");
        try (var channel = clients.amqp("streamer")) {
            channel.queueDeclare("journal", true, false, false, Map.of("x-queue-type", "stream"));
            channel.confirmSelect();
            for (int i = 0; i < 12; i++) {
                channel.basicPublish("", "journal", null, bytes("entry " + i));
            }
            channel.waitForConfirmsOrDie();
        }
        browser.step("aStream");
        browser.step("aBrokerInTrouble", NAME);

        Mqtt5BlockingClient mqtt = clients.mqtt("keeper");
        mqtt.connect();
        for (String level : List.of(LEVEL, "plain")) {
            mqtt.publishWith()
                    .topic("kept/" + level)
                    .qos(MqttQos.AT_LEAST_ONCE)
                    .retain(true)
                    .payload(bytes(level))
                    .send();
        }
        browser.step("retainedMessages", LEVEL);

        broker.command("topic", "create", "later", "--config", "delivery.delay.ms=1h");
        producer.send(new ProducerRecord<>("later", NAME, NAME));
        producer.send(new ProducerRecord<>("later", "plain"));
        producer.flush();
        browser.step("delayedMessages", NAME);
    }

    @Test
    @Order(19)
    void managesUsersAndRules() throws Exception {
        browser.step("createUsers");
        producer.send(new ProducerRecord<>("greetings", "still without a password")).get();
        browser.step("rules");
        browser.step("hostileUser", NAME.replace(" ", "/")); // names of users have no blanks
    }

    @Test
    @Order(20)
    void offersEachRoleItsActionsUntilTheSessionEnds() throws Exception {
        browser.step("roles");
        browser.step("visit", "nowhere");
        browser.step("expectRefusals"); // The console checks its session in the background.
        broker.command("user", "delete", "ada");
        browser.step("theSessionEnds");
    }

    @Test
    @Order(21)
    void showsATenantsAdministratorOnlyTheTenant() throws Exception {
        broker.command("tenant", "create", "team");
        String printed =
                broker.command(
                        "user",
                        "put",
                        "tina@team",
                        "--tenant=team",
                        "--role=administrator",
                        "--generate");
        browser.step(
                "aTenantsAdministrator",
                "tina@team",
                printed.replaceAll("(?s).*secret: (\\S+).*", "$1"));
    }
}
