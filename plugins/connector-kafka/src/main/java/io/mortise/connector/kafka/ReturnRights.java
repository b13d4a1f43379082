// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafka;

import io.mortise.spi.connector.LinkRemote.MissingRight;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.DescribeConsumerGroupsOptions;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;

/** Asks a link's source for the rights that copying back and returning need. Methods block. */
final class ReturnRights {
    private ReturnRights() {}

    /**
     * Returns the rights that the link's user lacks.
     *
     * @param transactionalPrefix the beginning of the transactional ids of the link's tasks
     */
    static List<MissingRight> missing(
            Admin admin, String transactionalPrefix, Set<String> topics, Set<String> groups)
            throws ExecutionException, InterruptedException {
        List<MissingRight> missing = new ArrayList<>();
        if (!topics.isEmpty()) {
            addTopics(admin, topics, missing);
            addTransactions(admin, transactionalPrefix, missing);
        }
        var options = new DescribeConsumerGroupsOptions().includeAuthorizedOperations(true);
        var answers =
                new TreeMap<>(admin.describeConsumerGroups(groups, options).describedGroups());
        for (var answer : answers.entrySet()) {
            if (lacksRead(answer.getValue())) {
                String name = answer.getKey();
                missing.add(new MissingRight("", name, needs("Read on group '" + name + "'")));
            }
        }
        return missing;
    }

    private static boolean lacksRead(KafkaFuture<ConsumerGroupDescription> answer)
            throws ExecutionException, InterruptedException {
        try {
            ConsumerGroupDescription group = RemoteGroups.described(answer);
            return group != null && lacks(group.authorizedOperations(), AclOperation.READ);
        } catch (ExecutionException e) {
            if (!isTooOld(e)) {
                throw e;
            }
            return false;
        }
    }

    /** Kafka before 2.3 cannot be asked for a user's rights. */
    private static boolean isTooOld(ExecutionException failure) {
        return failure.getCause() instanceof UnsupportedVersionException;
    }

    private static void addTopics(Admin admin, Set<String> topics, List<MissingRight> missing)
            throws ExecutionException, InterruptedException {
        var options = new DescribeTopicsOptions().includeAuthorizedOperations(true);
        var answers = new TreeMap<>(admin.describeTopics(topics, options).topicNameValues());
        for (var answer : answers.entrySet()) {
            boolean lacks;
            try {
                lacks = lacks(answer.getValue().get().authorizedOperations(), AclOperation.WRITE);
            } catch (ExecutionException e) {
                lacks = e.getCause() instanceof AuthorizationException;
                if (!lacks
                        && !isTooOld(e)
                        && !(e.getCause() instanceof UnknownTopicOrPartitionException)) {
                    throw e;
                }
            }
            if (lacks) {
                String name = answer.getKey();
                missing.add(new MissingRight(name, "", needs("Write on topic '" + name + "'")));
            }
        }
    }

    /** Kafka reports no rights to transactional ids, so this initializes one that no task uses. */
    private static void addTransactions(Admin admin, String prefix, List<MissingRight> missing)
            throws ExecutionException, InterruptedException {
        try {
            admin.fenceProducers(List.of(prefix + "check")).all().get();
        } catch (ExecutionException e) {
            if (!(e.getCause() instanceof AuthorizationException)) {
                throw e;
            }
            String right = "Write on the transactional ids that begin with '" + prefix + "'";
            missing.add(new MissingRight("", "", needs(right)));
        }
    }

    /** The operations are null if the source is too old to report them. */
    private static boolean lacks(@Nullable Set<AclOperation> allowed, AclOperation needed) {
        return allowed != null && !allowed.contains(needed);
    }

    private static String needs(String right) {
        return "for the way back, the link's user needs " + right + " in the source";
    }
}
