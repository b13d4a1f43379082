// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka.handler;

import io.mortise.protocol.kafka.coordinator.GroupCoordinators;
import io.mortise.protocol.kafka.coordinator.TransactionCoordinators;
import io.mortise.protocol.kafka.session.Api;
import io.mortise.protocol.kafka.session.ApiTable;
import io.mortise.protocol.kafka.share.ShareSessions;
import io.mortise.spi.protocol.Audit;
import io.mortise.spi.protocol.StatelessProtocolContext;

import org.apache.kafka.common.message.ProduceRequestData;

/** Registers the request handlers of the supported APIs. */
public final class Handlers {
    private Handlers() {}

    /** Builds the table that is used to advertise APIs and to dispatch requests. */
    public static ApiTable table(
            Services services,
            FetchSessions sessions,
            GroupCoordinators groups,
            TransactionCoordinators transactions,
            Audit audit) {
        ApiTable apis = new ApiTable();
        var calls = new TransactionCalls(transactions);
        apis.add(Api.PRODUCE, new ProduceHandler(services, calls))
                .add(Api.FETCH, new FetchHandler(services, sessions))
                .add(Api.LIST_OFFSETS, new ListOffsetsHandler(services))
                .add(Api.METADATA, new MetadataHandler(services))
                .add(Api.SASL_HANDSHAKE, new SaslHandshakeHandler())
                .add(Api.API_VERSIONS, new ApiVersionsHandler(apis))
                .add(
                        Api.CREATE_TOPICS,
                        new AuditedHandler<>(audit, new CreateTopicsHandler(services)))
                .add(
                        Api.DELETE_TOPICS,
                        new AuditedHandler<>(audit, new DeleteTopicsHandler(services)))
                .add(
                        Api.DELETE_RECORDS,
                        new AuditedHandler<>(audit, new DeleteRecordsHandler(services)))
                .add(Api.OFFSET_FOR_LEADER_EPOCH, new OffsetForLeaderEpochHandler(services))
                .add(Api.DESCRIBE_CONFIGS, new DescribeConfigsHandler(services, groups.configs()))
                .add(
                        Api.ALTER_CONFIGS,
                        new AuditedHandler<>(
                                audit, new AlterConfigsHandler(services, groups.configs())))
                .add(Api.DESCRIBE_LOG_DIRS, new DescribeLogDirsHandler(services))
                .add(Api.SASL_AUTHENTICATE, new SaslAuthenticateHandler())
                .add(
                        Api.CREATE_PARTITIONS,
                        new AuditedHandler<>(audit, new CreatePartitionsHandler(services)))
                .add(
                        Api.INCREMENTAL_ALTER_CONFIGS,
                        new AuditedHandler<>(
                                audit,
                                new IncrementalAlterConfigsHandler(services, groups.configs())))
                .add(Api.DESCRIBE_CLUSTER, new DescribeClusterHandler(services))
                .add(Api.DESCRIBE_TOPIC_PARTITIONS, new DescribeTopicPartitionsHandler(services));
        addCluster(apis, services, groups);
        addGroups(apis, services, groups, audit);
        addTransactions(apis, services, groups, calls, audit);
        addShareAndStreamsGroups(apis, services, groups, audit);
        return apis;
    }

    /**
     * Builds the table of a broker node, which logs clients in, and serves their fetches and
     * produce requests.
     */
    public static ApiTable ofBrokerNode(
            StatelessProtocolContext context, Services services, FetchSessions sessions) {
        ApiTable apis = new ApiTable();
        return apis.add(
                        Api.FETCH,
                        new MirroredFetchHandler(
                                context, services, new FetchHandler(services, sessions)))
                .add(Api.SASL_HANDSHAKE, new SaslHandshakeHandler())
                .add(Api.SASL_AUTHENTICATE, new SaslAuthenticateHandler())
                .add(Api.API_VERSIONS, new ApiVersionsHandler(apis))
                .<ProduceRequestData>addForwarding(
                        Api.PRODUCE, request -> StreamedProduce.handle(context, services, request))
                .forwardOthers(context);
    }

    private static void addTransactions(
            ApiTable apis,
            Services services,
            GroupCoordinators groups,
            TransactionCalls calls,
            Audit audit) {
        apis.add(Api.INIT_PRODUCER_ID, new InitProducerIdHandler(calls))
                .add(Api.ADD_PARTITIONS_TO_TXN, new AddPartitionsToTxnHandler(services, calls))
                .add(Api.ADD_OFFSETS_TO_TXN, new AddOffsetsToTxnHandler(groups, calls))
                .add(Api.END_TXN, new EndTxnHandler(calls))
                .add(
                        Api.WRITE_TXN_MARKERS,
                        new AuditedHandler<>(audit, new WriteTxnMarkersHandler(services, calls)))
                .add(Api.TXN_OFFSET_COMMIT, new TxnOffsetCommitHandler(services, groups, calls))
                .add(Api.DESCRIBE_PRODUCERS, new DescribeProducersHandler(services))
                .add(Api.DESCRIBE_TRANSACTIONS, new DescribeTransactionsHandler(calls))
                .add(Api.LIST_TRANSACTIONS, new ListTransactionsHandler(services, calls));
    }

    /** Adds the cluster APIs. They change nothing, so they are not audited. */
    private static void addCluster(ApiTable apis, Services services, GroupCoordinators groups) {
        apis.add(Api.ALTER_REPLICA_LOG_DIRS, new AlterReplicaLogDirsHandler(services))
                .add(Api.ELECT_LEADERS, new ElectLeadersHandler(services))
                .add(Api.ALTER_PARTITION_REASSIGNMENTS, new AlterReassignmentsHandler(services))
                .add(Api.LIST_PARTITION_REASSIGNMENTS, new ListReassignmentsHandler())
                .add(Api.DESCRIBE_QUORUM, new DescribeQuorumHandler(services))
                .add(Api.UPDATE_FEATURES, new UpdateFeaturesHandler())
                .add(
                        Api.LIST_CONFIG_RESOURCES,
                        new ListConfigResourcesHandler(services, groups.configs()));
    }

    private static void addShareAndStreamsGroups(
            ApiTable apis, Services services, GroupCoordinators groups, Audit audit) {
        var sessions =
                new ShareSessions(
                        Math.toIntExact(
                                services.settings()
                                        .all()
                                        .integer("group.share.max.share.sessions")));
        apis.add(Api.SHARE_GROUP_HEARTBEAT, new ShareGroupHeartbeatHandler(groups))
                .add(
                        Api.SHARE_GROUP_DESCRIBE,
                        new DescribeGroupsHandler<>(groups, GroupKind.share()))
                .add(Api.SHARE_FETCH, new ShareFetchHandler(services, groups, sessions))
                .add(Api.SHARE_ACKNOWLEDGE, new ShareAcknowledgeHandler(services, groups, sessions))
                .add(Api.DESCRIBE_SHARE_GROUP_OFFSETS, new DescribeShareGroupOffsetsHandler(groups))
                .add(
                        Api.ALTER_SHARE_GROUP_OFFSETS,
                        new AuditedHandler<>(audit, new AlterShareGroupOffsetsHandler(groups)))
                .add(
                        Api.DELETE_SHARE_GROUP_OFFSETS,
                        new AuditedHandler<>(audit, new DeleteShareGroupOffsetsHandler(groups)))
                .add(
                        Api.STREAMS_GROUP_HEARTBEAT,
                        new StreamsGroupHeartbeatHandler(services, groups, audit))
                .add(
                        Api.STREAMS_GROUP_DESCRIBE,
                        new DescribeGroupsHandler<>(groups, GroupKind.streams()));
    }

    private static void addGroups(
            ApiTable apis, Services services, GroupCoordinators groups, Audit audit) {
        apis.add(Api.OFFSET_COMMIT, new OffsetCommitHandler(services, groups))
                .add(Api.OFFSET_FETCH, new OffsetFetchHandler(services, groups))
                .add(Api.FIND_COORDINATOR, new FindCoordinatorHandler(services, groups))
                .add(Api.JOIN_GROUP, new JoinGroupHandler(groups))
                .add(Api.HEARTBEAT, new HeartbeatHandler(groups))
                .add(Api.LEAVE_GROUP, new LeaveGroupHandler(groups))
                .add(Api.SYNC_GROUP, new SyncGroupHandler(groups))
                .add(Api.DESCRIBE_GROUPS, new DescribeGroupsHandler<>(groups, GroupKind.classic()))
                .add(Api.LIST_GROUPS, new ListGroupsHandler(services, groups))
                .add(
                        Api.DELETE_GROUPS,
                        new AuditedHandler<>(audit, new DeleteGroupsHandler(groups)))
                .add(
                        Api.OFFSET_DELETE,
                        new AuditedHandler<>(audit, new OffsetDeleteHandler(services, groups)))
                .add(Api.CONSUMER_GROUP_HEARTBEAT, new ConsumerGroupHeartbeatHandler(groups))
                .add(
                        Api.CONSUMER_GROUP_DESCRIBE,
                        new DescribeGroupsHandler<>(groups, GroupKind.consumer()));
    }
}
