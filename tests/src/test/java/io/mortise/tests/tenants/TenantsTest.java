// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.tenants;

import static io.mortise.tests.tenants.Account.asOwner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;

import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5ConnAckException;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.GetResponse;
import com.rabbitmq.client.ShutdownSignalException;

import io.mortise.cli.Main;
import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.kernel.config.UsersFile;
import io.mortise.spi.testing.Await;
import io.mortise.tests.login.QuickPasswords;
import io.mortise.tests.rocketmq.WireClient;
import io.mortise.tests.tenants.Account.Device;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.apache.rocketmq.remoting.protocol.ResponseCode;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

/** Creating and deleting tenants, the names of their users, and who may enter them. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(180)
class TenantsTest {
    private static final String DUPLICATES =
            """
            users:
              - {name: twin, password: twin-secret, role: reader, tenant: east}
              - {name: twin, password: twin-secret, role: reader}
              - {name: clash, password: clash-secret, signingSecret: clash-secret, tenant: east}
              - {name: clash, password: clash-secret, signingSecret: clash-secret, tenant: west}
            """;

    private final HttpClient http = HttpClient.newHttpClient();
    private Path data;
    private EmbeddedBroker broker;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        data = folder;
        broker =
                EmbeddedBroker.builder(data)
                        .plugins(
                                "storage-segment",
                                "auth-builtin",
                                "admin-http",
                                "protocol-mqtt",
                                "protocol-kafka",
                                "protocol-amqp",
                                "protocol-rocketmq",
                                "connector-copy")
                        .config("security: {anonymous: true}\n" + QuickPasswords.CONFIG)
                        .users(UsersFile.read("users.yaml", DUPLICATES))
                        .start();
    }

    @AfterAll
    void stop() {
        http.shutdownNow();
        broker.close();
    }

    private String command(int exitCode, String line) {
        var printed = new StringWriter();
        var out = new PrintWriter(printed, true);
        assertThat(Main.run(out, out, (line + " --data=" + data).split(" ", -1)))
                .as("%s", printed)
                .isEqualTo(exitCode);
        return printed.toString();
    }

    private String call(Account account, int status, String method, String path, String body)
            throws Exception {
        boolean rabbitMq = path.startsWith("/api/");
        HttpResponse<String> response =
                account.http(
                        http,
                        broker.port(rabbitMq ? "amqp-management" : "admin"),
                        method,
                        rabbitMq ? path : "/api/v1" + path,
                        body);
        assertThat(response.statusCode())
                .as("%s %s: %s", method, path, response.body())
                .isEqualTo(status);
        return response.body();
    }

    @Test
    void onlyAnEmptyTenantIsDeleted() throws Exception {
        assertThat(command(0, "tenant create shop")).contains("is created");
        assertThat(command(0, "tenant create shop")).contains("exists already");
        assertThat(command(0, "tenant list"))
                .containsPattern("shop +0 +0")
                .containsPattern("east +0 +2");
        Account ann = new Account("ann@shop", "shop").create(broker, "administrator");
        ann.mqtt(broker, "pump").close();
        try (Connection connection = ann.amqp(broker)) {
            connection.createChannel().exchangeDeclare("events", "fanout", true);
        }
        command(0, "topic create orders --tenant shop");

        assertThat(command(0, "tenant describe shop"))
                .containsPattern("isolated +yes")
                .containsPattern("users +1");
        assertThat(call(ann, 200, "GET", "/tenants/shop", "")).contains("\"sessions\":1");
        assertThat(command(1, "tenant delete shop"))
                .contains("topics: 1", "users: 1", "rules: ", "sessions: 1", "exchanges: 1");
        Account root = new Account("root1", "default").create(broker, "administrator");
        assertThat(call(root, 400, "DELETE", "/api/vhosts/shop", ""))
                .contains("mortise tenant delete");

        call(ann, 200, "DELETE", "/topics/orders", "");
        call(ann, 200, "DELETE", "/sessions/pump", "");
        call(ann, 204, "DELETE", "/api/exchanges/shop/events", "");
        command(0, "user role ann@shop none --tenant shop");
        command(0, "user delete ann@shop --tenant shop");
        assertThat(command(0, "tenant delete shop")).contains("is deleted");
        assertThat(command(1, "tenant describe shop")).contains("there is no tenant 'shop'");
        assertThat(command(1, "tenant delete shop")).contains("there is no tenant 'shop'");
    }

    @Test
    void invalidTenantsAreRefused() {
        for (String name : List.of("default", "a@b", "x".repeat(65), "plant_01")) {
            asOwner(broker, 400, "PUT /tenants/" + name, "");
        }
        asOwner(broker, 400, "PUT /tenants/valid", "{'settings': {'unknown': 1}}");
        asOwner(broker, 404, "GET /tenants/valid", "");
        asOwner(broker, 400, "DELETE /tenants/default", "");
    }

    @Test
    void aTenantsAdministratorCreatesOnlyNamesOfTheTenant() throws Exception {
        command(0, "tenant create lab");
        Account root = new Account("root2", "default").create(broker, "administrator");
        var ann = new Account("ann-of-lab", "lab");
        call(
                root,
                200,
                "PUT",
                "/users/ann-of-lab?tenant=lab",
                "{'password': 'ann-of-lab-secret', 'role': 'administrator'}");
        assertThat(call(root, 409, "PUT", "/users/ann-of-lab", "{'generate': true}"))
                .contains("unique");

        for (String name : List.of("free", "root2", "bob@other")) {
            assertThat(call(ann, 400, "PUT", "/users/" + name, "{'generate': true}"))
                    .contains("must end in '@lab'");
        }
        call(ann, 200, "PUT", "/users/bob@lab", "{'password': 'bob@lab-secret'}");
        try (Admin admin = Admin.create(ann.kafka(broker, "SCRAM-SHA-512"))) {
            assertThatThrownBy(() -> upsert(admin, "free"))
                    .hasMessageContaining("must end in '@lab'");
            upsert(admin, "eve@lab");
        }
        assertThat(call(new Account("eve@lab", "lab"), 200, "GET", "/me", ""))
                .contains("\"tenant\":\"lab\"");

        try (Device device = new Account("bob@lab", "lab").mqtt(broker, "sensor")) {
            call(ann, 200, "DELETE", "/users/bob@lab", "");
            Await.until("the end of the deleted user's connection", () -> !device.isConnected());
        }
    }

    @Test
    void aTenantsAdministratorCannotChooseTheCostOfALogin() throws Exception {
        command(0, "tenant create slow");
        Account ann = new Account("ann@slow", "slow").create(broker, "administrator");
        String body = "{'credential': 'pbkdf2-sha512$2000000000$c2FsdA==$aGFzaA=='}";

        assertThat(call(ann, 403, "PUT", "/users/bob@slow", body)).contains("'password'");
        asOwner(broker, 200, "PUT /users/bob@slow?tenant=slow", body);
    }

    private static void upsert(Admin admin, String name) throws Exception {
        var info = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4_096);
        admin.alterUserScramCredentials(
                        List.of(new UserScramCredentialUpsertion(name, info, name + "-secret")))
                .all()
                .get();
    }

    @Test
    void aUserOfDefaultNeedsARuleToEnterAnIsolatedTenant() throws Exception {
        Account root = new Account("root3", "default").create(broker, "administrator");
        Account bob = new Account("bob", "default").create(broker, "none");
        command(0, "acl add --user bob --resource all *");
        call(root, 201, "PUT", "/api/vhosts/office", "");
        command(0, "acl add --tenant office --user * --resource all *");
        command(0, "topic create plans --tenant office");
        call(bob, 200, "GET", "/topics/plans?tenant=office", "");
        bob.amqp(broker, "office").close();

        assertThat(command(0, "tenant create office")).contains("was in use already");
        assertThat(call(bob, 403, "GET", "/topics/plans?tenant=office", ""))
                .contains("read the user '@office'");
        call(bob, 401, "PUT", "/api/queues/office/q", "{}");
        assertThatThrownBy(() -> bob.amqp(broker, "office"))
                .cause()
                .hasMessageContaining("NOT_ALLOWED");

        command(0, "acl add --user bob --resource user --operation read @office");
        call(bob, 200, "GET", "/topics/plans?tenant=office", "");
        bob.amqp(broker, "office").close();
    }

    @Test
    void ofUsersWithOneNameOnlyThatOfDefaultLogsIn() throws Exception {
        assertThat(call(new Account("twin", "east"), 200, "GET", "/me", ""))
                .contains("\"tenant\":\"default\"");

        // The broker admits unknown names as anonymous, but not these.
        var clash = new Account("clash", "east");
        assertThatThrownBy(() -> clash.mqtt(broker, "clash"))
                .isInstanceOf(Mqtt5ConnAckException.class);
        try (var wire = new WireClient(broker.port("rocketmq"))) {
            assertThat(
                            wire.call(clash.signed(RequestCode.GET_BROKER_CLUSTER_INFO, "", ""))
                                    .getCode())
                    .isEqualTo(ResponseCode.NO_PERMISSION);
        }

        command(0, "user delete clash --tenant west");
        assertThat(call(clash, 200, "GET", "/me", "")).contains("\"tenant\":\"east\"");
    }

    /** Creates an isolated tenant, and returns its administrator. */
    private Account tenant(String name) {
        asOwner(broker, 200, "PUT /tenants/" + name, "");
        return new Account("boss@" + name, name).create(broker, "administrator");
    }

    /** Starts a consumer on a new channel, and returns the reason for which the channel closes. */
    private static CompletableFuture<ShutdownSignalException> consume(
            Connection connection, String queue, boolean autoAck, Collection<String> received)
            throws IOException {
        Channel channel = connection.createChannel();
        var closed = new CompletableFuture<ShutdownSignalException>();
        channel.addShutdownListener(closed::complete);
        channel.basicQos(100);
        channel.basicConsume(
                queue, autoAck, (_, it) -> received.add(new String(it.getBody(), UTF_8)), _ -> {});
        return closed;
    }

    private static void publish(Channel channel, String exchange, String key, String text)
            throws Exception {
        channel.confirmSelect();
        channel.basicPublish(exchange, key, null, text.getBytes(UTF_8));
        channel.waitForConfirmsOrDie();
    }

    @Test
    void aWithdrawnRightEndsAmqpConsumersAndLeavesTheirMessages() throws Exception {
        Account boss = tenant("mill");
        Account ann = new Account("ann@mill", "mill").create(broker, "none");
        command(0, "acl add --tenant mill --user-group staff --resource all *");
        command(0, "acl add --tenant mill --user ann@mill --resource queue kept");
        command(0, "user groups ann@mill staff --tenant mill");
        try (Connection owner = boss.amqp(broker);
                Connection reader = ann.amqp(broker)) {
            Channel channel = owner.createChannel();
            for (String queue : List.of("busy", "idle", "kept")) {
                channel.queueDeclare(queue, true, false, false, Map.of());
            }
            channel.queueDeclare("log", true, false, false, Map.of("x-queue-type", "stream"));
            var received = new CopyOnWriteArrayList<String>();
            var ended =
                    List.of(
                            consume(reader, "busy", true, received),
                            consume(reader, "idle", false, received),
                            consume(reader, "log", false, received));
            var kept = consume(reader, "kept", true, received);
            publish(channel, "", "idle", "unacknowledged");
            Await.until("the first delivery", () -> !received.isEmpty());

            asOwner(broker, 200, "PUT /users/ann@mill?tenant=mill", "{'groups': []}");
            for (String queue : List.of("busy", "log", "kept")) {
                publish(channel, "", queue, queue);
            }

            for (var closed : ended) {
                assertThat(closed.get(60, SECONDS))
                        .hasMessageContaining("reply-code=403")
                        .hasMessageContaining("read access to queue");
            }
            Await.until("the delivery that is still allowed", () -> received.contains("kept"));
            assertThat(received).containsExactly("unacknowledged", "kept");
            assertThat(kept).isNotDone();
            var others = new CopyOnWriteArrayList<String>();
            var _ = consume(owner, "busy", true, others);
            var _ = consume(owner, "idle", true, others);
            Await.until("the messages that were left", () -> others.size() == 2);
            assertThat(others).containsExactlyInAnyOrder("busy", "unacknowledged");
        }
    }

    @Test
    void anOpenAmqpConnectionLosesATenantThatItsUserMayNoLongerEnter() throws Exception {
        tenant("yard");
        Account guest = new Account("visitor", "default").create(broker, "administrator");
        command(0, "acl add --tenant yard --user visitor --resource all *");
        try (Connection connection = guest.amqp(broker, "yard")) {
            Channel channel = connection.createChannel();
            channel.queueDeclare("jobs", true, false, false, Map.of());
            publish(channel, "", "jobs", "first");
            var closed = consume(connection, "jobs", true, new CopyOnWriteArrayList<>());

            command(0, "acl add --deny --user visitor --resource user --operation read @yard");

            assertThatThrownBy(() -> publish(channel, "", "jobs", "second"))
                    .hasMessageContaining("access to vhost 'yard' refused");
            assertThat(closed.get(60, SECONDS)).hasMessageContaining("reply-code=403");
        }
    }

    @ParameterizedTest
    @CsvSource({"pop, group", "pop, topic", "pull, group"})
    void aWaitingRocketMqRequestGetsNothingAfterItsRightIsWithdrawn(String kind, String resource)
            throws Exception {
        String tenant = kind + "-" + resource;
        Account boss = tenant(tenant);
        Account ann = new Account("ann@" + tenant, tenant).create(broker, "operator");
        command(0, "topic create jobs --partitions 1 --tenant " + tenant);
        int code = kind.equals("pop") ? RequestCode.POP_MESSAGE : RequestCode.PULL_MESSAGE;
        String fields =
                "consumerGroup=jobs topic=jobs queueId=0 maxMsgNums=1 initMode=0"
                        + " invisibleTime=600000 queueOffset=0 sysFlag=6 subscription=*"
                        + " commitOffset=0 subVersion=0 pollTime=%1$d suspendTimeoutMillis=%1$d";
        try (var reader = new WireClient(broker.port("rocketmq"));
                var other = new WireClient(broker.port("rocketmq"))) {
            assertThat(reader.call(ann.signed(code, fields.formatted(1), "")).getCode())
                    .isIn(ResponseCode.POLLING_TIMEOUT, ResponseCode.PULL_NOT_FOUND);
            RemotingCommand waiting = ann.signed(code, fields.formatted(30_000), "");
            reader.send(waiting);
            // Requests start in order, so this response shows that the first one was authorized.
            reader.call(ann.signed(RequestCode.GET_BROKER_CLUSTER_INFO, "", ""));

            command(
                    0,
                    "acl add --deny --tenant %s --user %s --resource %s jobs"
                            .formatted(tenant, ann.name(), resource));
            asOwner(
                    broker,
                    200,
                    "POST /messages?tenant=" + tenant,
                    "{'topic': 'jobs', 'value': 'x'}");

            assertThat(reader.responseTo(waiting).getCode())
                    .isIn(ResponseCode.NO_PERMISSION, ResponseCode.PULL_NOT_FOUND);
            assertThat(other.call(boss.signed(code, fields.formatted(30_000), "")).getCode())
                    .isEqualTo(ResponseCode.SUCCESS);
        }
    }

    @Test
    void aNewTenantInheritsNothingFromADeletedOneOfItsName() throws Exception {
        Account root = new Account("root4", "default").create(broker, "administrator");
        Account boss = tenant("farm");
        String bridge = "$SYS/broker/connection/barn/state";
        try (Device device = boss.mqtt(broker, "gate")) {
            retain(device, "config/door", "old");
            retain(device, "config/window", "old");
            retain(device, bridge, "old");
        }
        try (Connection connection = boss.amqp(broker)) {
            connection.createChannel().exchangeBind("amq.fanout", "amq.direct", "key");
        }
        String permission = "{'exchange': 'amq.direct', 'write': '', 'read': ''}";
        call(root, 201, "PUT", "/api/topic-permissions/farm/root4", permission);
        assertThat(rocketMq(boss, RequestCode.PUT_KV_CONFIG, "namespace=n key=k value=v"))
                .isEqualTo(ResponseCode.SUCCESS);
        Map<String, Object> transactional = boss.kafka(broker, "PLAIN");
        transactional.put("transactional.id", "harvest");
        try (var producer =
                new KafkaProducer<>(
                        transactional, new StringSerializer(), new StringSerializer())) {
            producer.initTransactions();
        }
        call(boss, 200, "DELETE", "/sessions/gate", "");
        call(boss, 200, "DELETE", "/topics/config", "");
        command(0, "user role boss@farm none --tenant farm");
        command(0, "user delete boss@farm --tenant farm");

        command(0, "tenant delete farm");
        tenant("farm");

        try (Device device = boss.mqtt(broker, "gate")) {
            retain(device, "config/door", "new");
            device.subscribe("#").subscribe(bridge).publish("config/end", "end");
            assertThat(device.receiveUntil("end")).containsExactly("new", "end");
        }
        assertThat(call(root, 200, "GET", "/api/bindings/farm", "")).isEqualTo("[]");
        assertThat(call(root, 200, "GET", "/api/topic-permissions", "")).doesNotContain("farm");
        assertThat(rocketMq(boss, RequestCode.GET_KV_CONFIG, "namespace=n key=k"))
                .isEqualTo(ResponseCode.QUERY_NOT_FOUND);
        try (Admin admin = Admin.create(boss.kafka(broker, "PLAIN"))) {
            assertThat(admin.listTransactions().all().get()).isEmpty();
        }
    }

    private static void retain(Device device, String topic, String text) {
        device.client()
                .publishWith()
                .topic(topic)
                .qos(MqttQos.AT_LEAST_ONCE)
                .retain(true)
                .payload(text.getBytes(UTF_8))
                .send();
    }

    private int rocketMq(Account account, int code, String fields) throws Exception {
        try (var wire = new WireClient(broker.port("rocketmq"))) {
            return wire.call(account.signed(code, fields, "")).getCode();
        }
    }

    /** Gets the messages of a queue until none is left for the channel's user. */
    private static List<String> drain(Channel channel, String queue) throws IOException {
        List<String> texts = new ArrayList<>();
        for (GetResponse it; (it = channel.basicGet(queue, true)) != null; ) {
            texts.add(new String(it.getBody(), UTF_8));
        }
        return texts;
    }

    @Test
    void aDeniedTopicIsNotReadThroughAQueue() throws Exception {
        Account boss = tenant("bank");
        Account bob = new Account("bob@bank", "bank").create(broker, "none");
        command(0, "acl add --tenant bank --user bob@bank --resource queue *");
        command(0, "acl add --tenant bank --user bob@bank --resource exchange *");
        try (Connection owner = boss.amqp(broker);
                Connection reader = bob.amqp(broker);
                Device device = boss.mqtt(broker, "clerk")) {
            Channel channel = reader.createChannel();
            for (String queue : List.of("direct", "copies", "dead")) {
                channel.queueDeclare(queue, true, false, false, Map.of());
            }
            Map<String, Object> expiring =
                    Map.of(
                            "x-message-ttl", 0,
                            "x-dead-letter-exchange", "",
                            "x-dead-letter-routing-key", "dead");
            channel.queueDeclare("expiring", true, false, false, expiring);
            channel.queueDeclare("log", true, false, false, Map.of("x-queue-type", "stream"));
            channel.queueBind("direct", "amq.topic", "payroll.#");
            channel.queueBind("expiring", "amq.topic", "payroll.#");
            channel.queueBind("copies", "amq.topic", "#");
            channel.queueBind("log", "amq.topic", "#");

            command(
                    0,
                    "acl add --deny --tenant bank --user bob@bank --operation read payroll/may/#");
            Channel others = owner.createChannel();
            device.publish("payroll/may", "secret of MQTT");
            publish(others, "amq.topic", "payroll.may", "secret of AMQP");
            publish(others, "amq.topic", "payroll.dates", "open");

            assertThat(call(bob, 200, "GET", "/queues/copies/messages", ""))
                    .contains("open")
                    .doesNotContain("secret");
            assertThat(drain(channel, "direct")).containsExactly("open");
            assertThat(drain(channel, "copies")).containsExactly("open");
            var letters = new CopyOnWriteArrayList<String>();
            var _ = consume(reader, "dead", true, letters);
            var streamed = new CopyOnWriteArrayList<String>();
            channel.basicQos(10);
            channel.basicConsume(
                    "log",
                    false,
                    Map.of("x-stream-offset", "first"),
                    (_, it) -> streamed.add(new String(it.getBody(), UTF_8)),
                    _ -> {});
            Await.until(
                    "the last message",
                    () -> letters.contains("open") && streamed.contains("open"));
            assertThat(letters).containsExactly("open");
            assertThat(streamed).containsExactly("open");
            assertThat(drain(others, "direct")).containsExactly("secret of MQTT", "secret of AMQP");
            assertThatThrownBy(() -> channel.queueBind("direct", "amq.topic", "payroll.may.*"))
                    .cause()
                    .hasMessageContaining("reply-code=403");
        }
    }

    @Test
    void aTopicPermissionRestrictsBindingsButNotDeliveries() throws Exception {
        Account root = new Account("root5", "default").create(broker, "administrator");
        call(root, 201, "PUT", "/api/vhosts/post", "");
        try (Connection connection = root.amqp(broker, "post")) {
            Channel channel = connection.createChannel();
            channel.queueDeclare("letters", true, false, false, Map.of());
            channel.queueBind("letters", "amq.topic", "mail.#");
            String permission = "{'exchange': 'amq.topic', 'write': '.*', 'read': '^news'}";
            call(root, 201, "PUT", "/api/topic-permissions/post/root5", permission);

            publish(channel, "amq.topic", "mail.in", "letter");

            assertThat(drain(channel, "letters")).containsExactly("letter");
        }
    }

    @Test
    void rabbitMqsAdministratorChangesOnlyTheIsolatedTenantsThatItMayEnter() throws Exception {
        tenant("dock");
        Account app = new Account("app", "default").create(broker, "none");
        command(0, "acl add --user app --resource all *");
        String rights = "'configure': '.*', 'write': '.*', 'read': '.*', 'exchange': 'amq.topic'";
        String queue = "{'queues': [{'vhost': 'dock', 'name': 'q', 'durable': true}]}";
        String before = call(app, 200, "GET", "/api/definitions", "");

        for (String definitions :
                List.of(
                        queue,
                        "{'policies': [{'vhost': 'dock', 'name': 'p', 'pattern': '.*',"
                                + " 'definition': {'max-length': 1}}]}",
                        "{'vhosts': [{'name': 'dock', 'description': 'taken'}]}",
                        "{'vhosts': [{'name': 'dock'}], 'permissions': [{'vhost': 'dock', 'user': 'app', %s}]}"
                                .formatted(rights))) {
            assertThat(call(app, 401, "POST", "/api/definitions", definitions)).contains("@dock");
        }
        call(app, 401, "POST", "/api/definitions/dock", queue);
        call(app, 401, "PUT", "/api/vhosts/dock", "{'description': 'taken'}");
        call(app, 401, "PUT", "/api/vhost-limits/dock/max-connections", "{'value': 0}");
        call(app, 401, "PUT", "/api/permissions/dock/app", "{" + rights + "}");
        call(app, 401, "PUT", "/api/topic-permissions/dock/app", "{" + rights + "}");
        call(app, 204, "POST", "/api/definitions", "{'vhosts': [{'name': 'dock'}]}");
        assertThat(call(app, 200, "GET", "/api/definitions", "")).isEqualTo(before);

        command(0, "acl add --user app --resource user --operation read @dock");
        call(app, 204, "POST", "/api/definitions", queue);
        call(app, 200, "GET", "/api/queues/dock/q", "");
    }

    @Test
    void importingMosquittoFilesIsolatesANewTenantAndSkipsTheRulesOfNamesakes() throws Exception {
        Account admin = new Account("admin", "default").create(broker, "none");
        Base64.Encoder base64 = Base64.getEncoder();
        String hash =
                "$6$"
                        + base64.encodeToString(new byte[12])
                        + "$"
                        + base64.encodeToString(new byte[64]);
        Path passwords =
                Files.writeString(
                        data.resolve("passwd"), "admin:%1$s\nmeter:%1$s\n".formatted(hash));
        Path acl =
                Files.writeString(
                        data.resolve("acl"),
                        """
                        pattern read news/#
                        user admin
                        topic billing/#
                        user meter
                        topic power/#
                        """);
        String files = " --passwords " + passwords + " --acl " + acl;

        assertThat(command(1, "import-mosquitto --tenant second" + files))
                .contains("tenant 'second' is created", "passwd line 1", "acl line 3");

        assertThat(command(0, "acl list --tenant second"))
                .contains("power", "news")
                .doesNotContain("billing");
        command(0, "topic create news --tenant second");
        call(admin, 403, "GET", "/topics/news?tenant=second", "");

        command(0, "topic create news --tenant third");
        assertThat(command(0, "import-mosquitto --tenant third --acl " + acl))
                .contains("warning: tenant 'third' is not isolated");
        call(admin, 200, "GET", "/topics/news?tenant=third", "");
    }

    @Test
    void aNewPasswordNeverHasTheRightsThatItsRequestWithdraws() throws Exception {
        tenant("vault");
        command(0, "topic create keys --tenant vault");
        command(0, "acl add --deny --tenant vault --user-group guests keys");
        String put = "PUT /users/eve@vault?tenant=vault";
        asOwner(broker, 200, put, "{'password': 'earlier', 'role': 'reader'}");
        var changed = new CompletableFuture<Void>();
        var checked = new CompletableFuture<Void>();
        CompletableFuture<Void> request;

        // The listener holds the metadata thread at the change of the password.
        try (var _ =
                broker.broker()
                        .security()
                        .onRevoked(
                                _ -> {
                                    changed.complete(null);
                                    checked.join();
                                })) {
            String body = "{'password': 'eve@vault-secret', 'groups': ['guests']}";
            request = CompletableFuture.runAsync(() -> asOwner(broker, 200, put, body));
            changed.get(60, SECONDS);

            call(new Account("eve@vault", "vault"), 403, "GET", "/topics/keys", "");
        } finally {
            checked.complete(null);
        }
        request.get(60, SECONDS);
    }

    @Test
    void aWithdrawnRightDoesNotDeleteAnAutoDeleteQueue() throws Exception {
        Account boss = tenant("pier");
        Account ann = new Account("ann@pier", "pier").create(broker, "operator");
        List<String> queues = List.of("denied", "same-channel");
        try (Connection owner = boss.amqp(broker);
                Connection reader = ann.amqp(broker)) {
            Channel channel = owner.createChannel();
            Channel revoked = reader.createChannel();
            for (String queue : queues) {
                channel.queueDeclare(queue, true, false, true, Map.of());
                revoked.basicConsume(queue, false, (_, _) -> {}, _ -> {});
                publish(channel, "", queue, queue);
            }

            command(0, "acl add --deny --tenant pier --user ann@pier --resource queue denied");
            Await.until("the end of the channel", () -> !revoked.isOpen());

            for (String queue : queues) {
                var received = new CompletableFuture<String>();
                String tag =
                        channel.basicConsume(
                                queue,
                                true,
                                (_, it) -> received.complete(new String(it.getBody(), UTF_8)),
                                _ -> received.complete("the queue is deleted"));
                assertThat(received.get(60, SECONDS)).isEqualTo(queue);
                channel.basicCancel(tag);
                assertThatThrownBy(() -> owner.createChannel().queueDeclarePassive(queue))
                        .cause()
                        .hasMessageContaining("reply-code=404");
            }
        }
    }

    @Test
    void aDeletedVirtualHostLeavesNoRetainedMessages() throws Exception {
        Account root = new Account("root6", "default").create(broker, "administrator");
        call(root, 201, "PUT", "/api/vhosts/barn", "");
        Account ann = new Account("ann@barn", "barn").create(broker, "operator");
        try (Device device = ann.mqtt(broker, "gate")) {
            retain(device, "config/door", "old");
        }

        call(root, 204, "DELETE", "/api/vhosts/barn", "");
        call(root, 201, "PUT", "/api/vhosts/barn", "");

        Account bob = new Account("bob@barn", "barn").create(broker, "operator");
        try (Device device = bob.mqtt(broker, "lamp")) {
            retain(device, "config/window", "new");
            device.subscribe("#").publish("config/end", "end");
            assertThat(device.receiveUntil("end")).containsExactly("new", "end");
        }
    }

    @Test
    void anOperatorChangesOnlyTheConnectorsOfTenantsThatItMayEnter() throws Exception {
        tenant("mine");
        Account operator = new Account("otto", "default").create(broker, "operator");
        asOwner(
                broker,
                200,
                "POST /connectors?tenant=mine",
                "{'name': 'belt', 'plugin': 'connector-copy', 'topics': ['ore'], 'paused': true,"
                        + " 'settings': {'output.topic': 'iron'}}");
        String belt = "/connectors/belt";

        assertThat(call(operator, 403, "DELETE", belt, "")).contains("@mine");
        for (String action :
                List.of("pause", "resume", "restart", "tasks/0/restart", "replay", "test", "try")) {
            call(operator, 403, "POST", belt + "/" + action, "");
        }
        call(operator, 403, "PATCH", belt, "{}");
        call(operator, 403, "PATCH", belt + "/positions", "{'positions': {}}");
        call(operator, 403, "DELETE", belt + "/positions", "");
        call(operator, 200, "GET", belt, "");

        command(0, "acl add --user otto --resource user --operation read @mine");
        call(operator, 200, "DELETE", belt, "");
    }

    @Test
    void isolatingATenantAppliesToOpenAmqpConnections() throws Exception {
        Account guest = new Account("lodger", "default").create(broker, "none");
        command(0, "acl add --user lodger --resource all *");
        call(guest, 201, "PUT", "/api/vhosts/inn", "");
        try (Connection connection = guest.amqp(broker, "inn")) {
            Channel channel = connection.createChannel();
            publish(channel, "", "rooms", "first");

            command(0, "tenant create inn");

            assertThatThrownBy(() -> publish(channel, "", "rooms", "second"))
                    .hasMessageContaining("access to vhost 'inn' refused");
        }
    }
}
