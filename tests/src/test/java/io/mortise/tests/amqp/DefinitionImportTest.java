// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Path;
import java.util.Map;

/** What RabbitMQ's definitions say of virtual hosts and policies, and files with a fault. */
class DefinitionImportTest {
    private static AmqpBroker broker;
    private static ManagementClient api;

    @BeforeAll
    static void start(@TempDir Path data) throws Exception {
        broker = AmqpBroker.startWithUsers(data);
        api = new ManagementClient(broker);
    }

    @AfterAll
    static void stop() {
        api.close();
        broker.close();
    }

    /** All of it is good; a fault is put in the place of a part. */
    private static final String GOOD =
            "{'vhosts': [{'name': 'half'}],"
                    + " 'users': [{'name': 'una', 'password_hash': 'x', 'tags': []}],"
                    + " 'permissions': [{'user': 'una', 'vhost': 'half', 'configure': '',"
                    + " 'write': '.*', 'read': '.*'}],"
                    + " 'policies': [{'vhost': 'half', 'name': 'cap', 'pattern': '',"
                    + " 'definition': {'max-length': 9}}],"
                    + " 'exchanges': [{'vhost': 'half', 'name': 'news', 'type': 'topic'}],"
                    + " 'queues': [{'vhost': 'half', 'name': 'in', 'durable': true,"
                    + " 'arguments': {'x-max-length': 7}}],"
                    + " 'bindings': [{'vhost': 'half', 'source': 'news', 'destination': 'in',"
                    + " 'destination_type': 'queue', 'routing_key': '#', 'arguments': {}}]}";

    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '"',
            textBlock =
                    """
                    'topic', 'round', exchange 'news' in vhost 'half'
                    'x-max-length': 7, 'x-max-length': -7, queue 'in' in vhost 'half'
                    'source': 'news', 'source': 'olds', binding from 'olds' to 'in'
                    'max-length': 9, 'max-size': 9, policy 'cap' in vhost 'half'
                    'write': '.*', 'write': '(', permission of user 'una' in vhost 'half'
                    'tags': [], 'tag': [], user 'una'
                    'name': 'half', 'name': 'other', there is no vhost 'half'
                    """)
    void aFileWithOneFaultChangesNothing(String part, String fault, String named) throws Exception {
        assertThat(GOOD).contains(part);
        api.refused(400, named, "POST", "definitions", GOOD.replace(part, fault));
        api.expect(404, "GET", "vhosts/half", "");
        assertThat(api.get("users")).isEmpty();
    }

    @Test
    void queuesAreOfTheirVirtualHostsDefaultType() throws Exception {
        String definitions =
                "{'vhosts': [{'name': 'typed', 'metadata': {'description': 'of orders',"
                        + " 'tags': ['eu', 'a'], 'default_queue_type': 'quorum'}}],"
                        + " 'queues': [{'vhost': 'typed', 'name': 'kept', 'durable': true,"
                        + " 'auto_delete': false, 'arguments': {}}]}";
        api.expect(204, "POST", "definitions", definitions);
        JsonNode host = api.get("vhosts/typed");
        assertThat(host.path("description").asText()).isEqualTo("of orders");
        assertThat(host.path("default_queue_type").asText()).isEqualTo("quorum");
        assertThat(host.path("metadata").path("tags")).hasToString("[\"eu\",\"a\"]");

        ConnectionFactory factory = broker.factory();
        factory.setVirtualHost("typed");
        try (Connection connection = factory.newConnection()) {
            Channel channel = connection.createChannel();
            channel.queueDeclare("mine", true, false, false, null);
            channel.queueDeclare("mine", true, false, false, Map.of("x-queue-type", "quorum"));
            String passing = channel.queueDeclare().getQueue();
            assertThat(api.get("queues/typed/" + passing).path("type").asText())
                    .isEqualTo("classic");
        }
        assertThat(api.get("queues/typed/mine").path("type").asText()).isEqualTo("quorum");
        assertThat(api.get("queues/typed/kept").path("type").asText()).isEqualTo("quorum");
        api.refused(400, "quick", "PUT", "vhosts/typed", "{'default_queue_type': 'quick'}");
        api.expect(204, "PUT", "vhosts/typed", "{'default_queue_type': 'classic'}");
        assertThat(api.get("vhosts/typed").path("description").asText()).isEqualTo("of orders");
        api.expect(204, "DELETE", "vhosts/typed", "");
    }

    @Test
    void aFormWithAFileIsRead() throws Exception {
        String form =
                """
                --x\r
                Content-Disposition: form-data; name='file'; filename='d.json'\r
                \r
                {'vhosts': [{'name': 'formed'}]}\r
                --x--\r
                """;
        api.expect(204, "POST", "definitions", form);
        api.expect(204, "DELETE", "/vhosts/formed", "");
    }

    @Test
    void policiesOfMirrorsAreKept() throws Exception {
        String policy =
                "{'pattern': '^[[:alpha:]]+$', 'definition': {'ha-mode': 'nodes',"
                        + " 'ha-params': ['rabbit@a'], 'queue-master-locator': 'random',"
                        + " 'max-length': 5}}";
        api.expect(201, "PUT", "policies/%2F/ha", policy);
        JsonNode kept = api.get("policies/%2F/ha").path("definition");
        assertThat(kept.path("ha-params")).hasToString("[\"rabbit@a\"]");
        api.refused(
                400, "not a valid ha-mode", "PUT", "policies/%2F/x", policy.replace("nodes", "no"));
        api.expect(204, "PUT", "policies/%2F/ha", policy);
        api.expect(204, "DELETE", "policies/%2F/ha", "");
    }

    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '"',
            textBlock =
                    """
                    ^[:alpha:]+$, write [[:alpha:]]
                    ^[[:letter:]]+$, unknown POSIX character class [:letter:]
                    ^[a[b]]$, write
                    ^[a&&b]$, write
                    (?U)^a+, flags
                    ^(?R)$, regular expression
                    """)
    void patternsThatMeanSomethingElseHereAreRefused(String pattern, String why) throws Exception {
        String policy = "{'pattern': '%s', 'definition': {'max-length': 5}}".formatted(pattern);
        api.refused(400, why, "PUT", "policies/%2F/odd", policy);
    }

    @Test
    void importerGetsPermissionsOnlyInNewHostsForWhichTheFileHasNone(@TempDir Path folder)
            throws Exception {
        try (var own = AmqpBroker.startWithUsers(folder);
                var guest = new ManagementClient(own);
                var importer = new ManagementClient(own, "boss", "secret")) {
            guest.expect(
                    201, "PUT", "users/boss", "{'password': 'secret', 'tags': 'administrator'}");
            guest.expect(201, "PUT", "vhosts/existing", "");
            importer.post(
                    "definitions",
                    """
                    {'vhosts': [{'name': 'existing'}, {'name': 'new'}, {'name': 'narrow'}],
                     'permissions': [{'user': 'boss', 'vhost': 'narrow',
                                      'configure': '', 'write': '', 'read': '^a'}]}
                    """);
            assertThat(importer.get("permissions/new/boss").path("read").asText()).isEqualTo(".*");
            assertThat(importer.get("permissions/narrow/boss").path("read").asText())
                    .isEqualTo("^a");
            importer.expect(201, "PUT", "queues/new/q", "{'durable': true}");
            importer.expect(404, "GET", "permissions/existing/boss", "");
        }
    }
}
