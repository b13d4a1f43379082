// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.handler;

import io.mortise.protocol.kafka.session.Request;
import io.mortise.protocol.kafka.session.RequestHandler;
import io.mortise.spi.broker.Broker.LogDirectory;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.security.Operation;

import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData.AlterReplicaLogDir;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData.AlterReplicaLogDirTopic;
import org.apache.kafka.common.message.AlterReplicaLogDirsResponseData;
import org.apache.kafka.common.message.AlterReplicaLogDirsResponseData.AlterReplicaLogDirPartitionResult;
import org.apache.kafka.common.message.AlterReplicaLogDirsResponseData.AlterReplicaLogDirTopicResult;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Handles AlterReplicaLogDirs (KIP-113). Logs cannot move, so only a partition's current directory
 * is accepted. The response has no message field, so the reason for a refusal is logged.
 */
public final class AlterReplicaLogDirsHandler
        implements RequestHandler<AlterReplicaLogDirsRequestData> {
    private static final Logger LOG = LoggerFactory.getLogger(AlterReplicaLogDirsHandler.class);

    private final Services services;

    public AlterReplicaLogDirsHandler(Services services) {
        this.services = services;
    }

    @Override
    public void handle(Request<AlterReplicaLogDirsRequestData> request) {
        if (!Access.broker(request.connection().identity(), Operation.ALTER)) {
            request.respond(answer(request, (_, _, _) -> Errors.CLUSTER_AUTHORIZATION_FAILED));
            return;
        }
        CompletableFuture.supplyAsync(
                        services.broker()::logDirectories, services.scheduler()::execute)
                .whenComplete(
                        (directories, thrown) ->
                                request.connection()
                                        .loop()
                                        .execute(() -> respond(request, directories, thrown)));
    }

    private void respond(
            Request<AlterReplicaLogDirsRequestData> request,
            @Nullable List<LogDirectory> directories,
            @Nullable Throwable thrown) {
        if (directories == null) {
            LOG.error(
                    "Cannot list the log directories; the request fails with "
                            + "UNKNOWN_SERVER_ERROR",
                    thrown);
            request.respond(answer(request, (_, _, _) -> Errors.UNKNOWN_SERVER_ERROR));
            return;
        }
        var response =
                answer(
                        request,
                        (path, topic, index) ->
                                move(
                                        PartitionLookup.of(
                                                services.find(request.connection(), topic), index),
                                        path,
                                        directories));
        if (response.results().stream()
                .flatMap(it -> it.partitions().stream())
                .anyMatch(it -> it.errorCode() == Errors.POLICY_VIOLATION.code())) {
            LOG.info(
                    "Refused a client's request to move partitions to another log "
                            + "directory: moving logs is not supported");
        }
        request.respond(response);
    }

    private static Errors move(PartitionLookup found, String path, List<LogDirectory> directories) {
        LogDirectory target =
                directories.stream().filter(it -> it.path().equals(path)).findFirst().orElse(null);
        Partition partition = found.partition();
        if (target == null) {
            return Errors.LOG_DIR_NOT_FOUND;
        } else if (target.offline() != null) {
            return Errors.KAFKA_STORAGE_ERROR;
        } else if (partition == null) {
            return Errors.REPLICA_NOT_AVAILABLE;
        }
        return target.logs().contains(partition.logId()) ? Errors.NONE : Errors.POLICY_VIOLATION;
    }

    private interface Outcomes {
        Errors of(String path, String topic, int index);
    }

    private static AlterReplicaLogDirsResponseData answer(
            Request<AlterReplicaLogDirsRequestData> request, Outcomes outcomes) {
        var response = new AlterReplicaLogDirsResponseData();
        for (AlterReplicaLogDir directory : request.message().dirs()) {
            for (AlterReplicaLogDirTopic topic : directory.topics()) {
                var results = new AlterReplicaLogDirTopicResult().setTopicName(topic.name());
                response.results().add(results);
                for (int index : topic.partitions()) {
                    Errors outcome = outcomes.of(directory.path(), topic.name(), index);
                    results.partitions()
                            .add(
                                    new AlterReplicaLogDirPartitionResult()
                                            .setPartitionIndex(index)
                                            .setErrorCode(outcome.code()));
                }
            }
        }
        return response;
    }
}
