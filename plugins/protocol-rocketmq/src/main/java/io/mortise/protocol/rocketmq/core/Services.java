// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.core;

import io.mortise.protocol.rocketmq.mapping.Names;
import io.mortise.spi.Refusal;
import io.mortise.spi.Registration;
import io.mortise.spi.broker.Broker;
import io.mortise.spi.broker.Records;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Topics;
import io.mortise.spi.protocol.ProtocolContext;
import io.mortise.spi.runtime.Clock;

import java.util.Objects;
import java.util.concurrent.TimeUnit;

/**
 * The components that all remoting and gRPC connections of one plugin instance share. Thread-safe.
 */
public record Services(
        ProtocolContext context,
        RocketMqSettings settings,
        Names names,
        Records records,
        Catalog catalog,
        Groups groups,
        GroupOffsets offsets,
        Delays delays,
        HalfMessages halfMessages,
        GrpcMembers grpcMembers,
        Traffic traffic,
        Statistics statistics,
        Warnings warnings,
        Registration topicWatch)
        implements Registration {
    /**
     * Creates the components and starts loading persisted offsets and half messages in the
     * background.
     */
    public static Services start(ProtocolContext context) {
        RocketMqSettings settings = RocketMqSettings.of(context.config());
        var names = new Names(context.config().text("topicAliases"));
        Records records = Objects.requireNonNull(context.broker().messages().records());
        var catalog = new Catalog(context, names, settings.autoCreateTopics());
        var groups = new Groups(context.definitions(), settings, context.broker().memory());
        var offsets = new GroupOffsets(context, records);
        var halfMessages = new HalfMessages(context, settings);
        groups.onDelete(offsets::forget);
        context.scheduler().execute(offsets::load);
        context.scheduler().execute(halfMessages::recover);
        Registration watch =
                context.broker()
                        .topics()
                        .onChange(context.scheduler()::execute, new Deletions(catalog, offsets));
        var warnings = new Warnings();
        context.scheduler().repeat(warnings::reset, TimeUnit.HOURS.toNanos(1));
        Traffic traffic = Traffic.in(context.metrics());
        return new Services(
                context,
                settings,
                names,
                records,
                catalog,
                groups,
                offsets,
                new Delays(context.broker(), settings, catalog),
                halfMessages,
                new GrpcMembers(),
                traffic,
                new Statistics(context.broker(), context.clock(), traffic),
                warnings,
                watch);
    }

    public Broker broker() {
        return context.broker();
    }

    /** Throws a QUOTA_EXCEEDED refusal if the heap has no room for new state. */
    public void admit(String what) {
        Refusal refusal = broker().memory().admit(what);
        if (refusal != null) {
            throw refusal.asException();
        }
    }

    public Clock clock() {
        return context.clock();
    }

    @Override
    public void close() {
        topicWatch.close();
        groups.close();
        catalog.close();
    }

    private record Deletions(Catalog catalog, GroupOffsets offsets)
            implements Topics.TopicListener {
        @Override
        public void changed(Topic topic) {
            // No state here depends on a topic's partitions or configuration.
        }

        @Override
        public void deleted(Topic topic) {
            offsets.forgetDeletedTopics();
            if (!catalog.settings(topic).equals(TopicSettings.DEFAULT)) {
                catalog.configure(topic, TopicSettings.DEFAULT);
            }
        }
    }
}
