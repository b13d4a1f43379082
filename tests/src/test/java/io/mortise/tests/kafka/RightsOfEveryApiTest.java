// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.types.Struct;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A user who may nothing calls every version of every API that is advertised, about a topic, a
 * group and a transactional id that exist. An API without an expectation here fails. Two users with
 * half of the rights call those that need the other half.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(300)
class RightsOfEveryApiTest {
    private static final String TOPIC = "hidden-topic";
    private static final String GROUP = "hidden-group";
    private static final String TRANSACTION = "hidden-transaction";

    /** What an answer must be. */
    private enum Expected {
        /** Denied, and for no other reason. */
        DENIED,
        /** A list that leaves out what one may not see. */
        FILTERED,
        /** As in Kafka it needs no right, and tells nothing of topics, groups or users. */
        OPEN
    }

    private static final Set<Errors> DENIALS =
            Set.of(
                    Errors.TOPIC_AUTHORIZATION_FAILED,
                    Errors.GROUP_AUTHORIZATION_FAILED,
                    Errors.CLUSTER_AUTHORIZATION_FAILED,
                    Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);

    private SecuredBroker broker;
    private Admin root;
    private Uuid topicId;

    @BeforeAll
    void start(@TempDir Path data) throws Exception {
        broker = new SecuredBroker(data, "");
        broker.user("nobody");
        broker.user("with-topics");
        broker.command("acl add --user with-topics *");
        broker.user("without-topics");
        broker.command("acl add --user without-topics --resource group *");
        broker.command("acl add --user without-topics --resource transaction *");
        root = broker.admin("root");
        topicId =
                root.createTopics(List.of(new NewTopic(TOPIC, 1, (short) 1))).topicId(TOPIC).get();
        root.alterConsumerGroupOffsets(
                        GROUP, Map.of(new TopicPartition(TOPIC, 0), new OffsetAndMetadata(0)))
                .all()
                .get();
        root.fenceProducers(List.of(TRANSACTION)).all().get();
    }

    @AfterAll
    void stop() {
        root.close();
        broker.close();
    }

    private static Expected expected(ApiKeys api) {
        return switch (api) {
            case API_VERSIONS, SASL_HANDSHAKE, SASL_AUTHENTICATE, DESCRIBE_CLUSTER -> Expected.OPEN;
            case LIST_GROUPS, LIST_TRANSACTIONS -> Expected.FILTERED;
            case PRODUCE,
                    FETCH,
                    LIST_OFFSETS,
                    METADATA,
                    OFFSET_FOR_LEADER_EPOCH,
                    DESCRIBE_TOPIC_PARTITIONS,
                    OFFSET_COMMIT,
                    OFFSET_FETCH,
                    OFFSET_DELETE,
                    FIND_COORDINATOR,
                    JOIN_GROUP,
                    HEARTBEAT,
                    LEAVE_GROUP,
                    SYNC_GROUP,
                    DESCRIBE_GROUPS,
                    DELETE_GROUPS,
                    CONSUMER_GROUP_HEARTBEAT,
                    CONSUMER_GROUP_DESCRIBE,
                    INIT_PRODUCER_ID,
                    ADD_PARTITIONS_TO_TXN,
                    ADD_OFFSETS_TO_TXN,
                    END_TXN,
                    WRITE_TXN_MARKERS,
                    TXN_OFFSET_COMMIT,
                    DESCRIBE_PRODUCERS,
                    DESCRIBE_TRANSACTIONS,
                    SHARE_GROUP_HEARTBEAT,
                    SHARE_GROUP_DESCRIBE,
                    SHARE_FETCH,
                    SHARE_ACKNOWLEDGE,
                    DESCRIBE_SHARE_GROUP_OFFSETS,
                    ALTER_SHARE_GROUP_OFFSETS,
                    DELETE_SHARE_GROUP_OFFSETS,
                    STREAMS_GROUP_HEARTBEAT,
                    STREAMS_GROUP_DESCRIBE,
                    CREATE_TOPICS,
                    DELETE_TOPICS,
                    DELETE_RECORDS,
                    CREATE_PARTITIONS,
                    DESCRIBE_CONFIGS,
                    ALTER_CONFIGS,
                    INCREMENTAL_ALTER_CONFIGS,
                    LIST_CONFIG_RESOURCES,
                    DESCRIBE_LOG_DIRS,
                    ALTER_REPLICA_LOG_DIRS,
                    ELECT_LEADERS,
                    ALTER_PARTITION_REASSIGNMENTS,
                    LIST_PARTITION_REASSIGNMENTS,
                    DESCRIBE_QUORUM,
                    UPDATE_FEATURES,
                    DESCRIBE_ACLS,
                    CREATE_ACLS,
                    DELETE_ACLS,
                    DESCRIBE_CLIENT_QUOTAS,
                    ALTER_CLIENT_QUOTAS,
                    DESCRIBE_USER_SCRAM_CREDENTIALS,
                    ALTER_USER_SCRAM_CREDENTIALS ->
                    Expected.DENIED;
            default ->
                    throw new AssertionError(
                            api + " is advertised: say here what a user without rights gets");
        };
    }

    @TestFactory
    Stream<DynamicTest> aUserWhoMayNothingGetsNothing() throws IOException {
        return walk("nobody", _ -> true);
    }

    @TestFactory
    Stream<DynamicTest> rightsOnTopicsOpenNoGroupOrTransaction() throws IOException {
        return walk(
                "with-topics",
                api ->
                        api != ApiKeys.PRODUCE
                                && names(
                                        api,
                                        "group_id|groups|groups_names|group_ids|transactional_ids?"));
    }

    @TestFactory
    Stream<DynamicTest> rightsOnGroupsAndTransactionsOpenNoTopic() throws IOException {
        // Kafka Streams' topology is made up here, and acknowledgements need a session.
        return walk(
                "without-topics",
                api ->
                        api != ApiKeys.STREAMS_GROUP_HEARTBEAT
                                && api != ApiKeys.SHARE_ACKNOWLEDGE
                                && names(api, "topics|topic_data|subscribed_topic_names"));
    }

    /** Whether a request has such a field. */
    private static boolean names(ApiKeys api, String fields) {
        String schema = api.messageType.requestSchemas()[api.latestVersion()].toString();
        return Pattern.compile("[{,](" + fields + "):").matcher(schema).find();
    }

    private Stream<DynamicTest> walk(String user, Predicate<ApiKeys> wanted) throws IOException {
        Struct advertised;
        try (SchemaClient client = connect(user)) {
            advertised = client.call(ApiKeys.API_VERSIONS, 0, Map.of());
        }
        List<DynamicTest> tests = new ArrayList<>();
        for (Object item : advertised.getArray("api_keys")) {
            Struct versions = (Struct) item;
            ApiKeys api = ApiKeys.forId(versions.getShort("api_key"));
            if (wanted.test(api)) {
                tests.add(DynamicTest.dynamicTest(api.name, () -> call(user, api, versions)));
            }
        }
        assertThat(tests).isNotEmpty();
        return tests.stream();
    }

    private void call(String user, ApiKeys api, Struct versions) throws Exception {
        int first = Math.max(api.oldestVersion(), versions.getShort("min_version"));
        for (int version = first; version <= versions.getShort("max_version"); version++) {
            try (SchemaClient client = connect(user)) {
                check(
                        api,
                        version,
                        user.equals("without-topics"),
                        client.call(api, version, values(api, version)));
            }
        }
        assertThat(root.listTopics().names().get()).containsExactly(TOPIC);
    }

    private static void check(ApiKeys api, int version, boolean seesGroups, Struct answer) {
        List<Errors> errors =
                SchemaClient.find(answer, "error_code").stream()
                        .map(it -> Errors.forCode((Short) it))
                        .toList();
        String said = "%s v%d: %s".formatted(api, version, answer);
        if (expected(api) != Expected.DENIED) {
            assertThat(answer.toString()).as(said).doesNotContain("hidden", "root");
        } else if (api == ApiKeys.DESCRIBE_LOG_DIRS && version < 3) { // has no field for it
            assertThat(answer.getArray("results")).as(said).isEmpty();
        } else {
            assertThat(errors).as(said).containsAnyElementsOf(DENIALS);
            // Who may use groups learns that this one is no share group.
            assertThat(errors)
                    .as(said)
                    .filteredOn(
                            it ->
                                    it != Errors.NONE
                                            && !(seesGroups && it == Errors.GROUP_ID_NOT_FOUND))
                    .isSubsetOf(DENIALS);
        }
    }

    /** What makes a request well-formed, so that only its rights can be lacking. */
    private Map<String, Object> values(ApiKeys api, int version) {
        Map<String, Object> values = new HashMap<>();
        Stream.of(
                        "name",
                        "topic",
                        "topic_name",
                        "topic_names",
                        "resource_name",
                        "subscribed_topic_names")
                .forEach(it -> values.put(it, TOPIC));
        Stream.of("group_id", "group_ids", "groups", "groups_names", "key", "coordinator_keys")
                .forEach(it -> values.put(it, GROUP));
        Stream.of("transactional_id", "transactional_ids")
                .forEach(it -> values.put(it, TRANSACTION));
        Stream.of("acks", "replica_id", "session_epoch", "duration_filter")
                .forEach(it -> values.put(it, -1));
        values.putAll(
                Map.of(
                        "topic_id",
                        topicId,
                        "resource_type",
                        2,
                        "response_partition_limit",
                        10,
                        "endpoint_type",
                        1));
        Stream.of(
                        "states_filter",
                        "types_filter",
                        "state_filters",
                        "producer_id_filters",
                        "forgotten_topics_data")
                .forEach(it -> values.put(it, List.of()));
        Stream.of("cursor", "transactional_id_pattern")
                .forEach(it -> values.put(it, Optional.empty()));
        switch (api) {
            case DELETE_TOPICS -> values.put("topic_id", Uuid.ZERO_UUID);
            case CREATE_TOPICS -> values.put("name", "new");
            case METADATA ->
                    values.putAll(
                            Map.of("topic_id", Uuid.ZERO_UUID, "allow_auto_topic_creation", true));
            case PRODUCE ->
                    values.put(
                            "transactional_id", version % 2 == 0 ? Optional.empty() : TRANSACTION);
            case SHARE_FETCH ->
                    values.putAll(
                            Map.of(
                                    "group_id",
                                    "share",
                                    "acknowledgement_batches",
                                    List.of(),
                                    "max_records",
                                    1,
                                    "max_bytes",
                                    1));
            default -> {}
        }
        return values;
    }

    private SchemaClient connect(String user) throws IOException {
        return new SchemaClient(broker.port("kafka"), "walk").logIn(user);
    }
}
