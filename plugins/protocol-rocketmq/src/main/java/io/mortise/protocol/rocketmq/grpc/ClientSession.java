// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.grpc;

import io.mortise.protocol.rocketmq.codec.Properties;
import io.mortise.protocol.rocketmq.core.Caller;
import io.mortise.protocol.rocketmq.core.GroupId;
import io.mortise.protocol.rocketmq.core.HalfMessages;
import io.mortise.protocol.rocketmq.core.Services;
import io.mortise.protocol.rocketmq.grpc.transport.Call;
import io.mortise.protocol.rocketmq.grpc.wire.Message;
import io.mortise.protocol.rocketmq.grpc.wire.Resource;
import io.mortise.protocol.rocketmq.grpc.wire.Responses;
import io.mortise.protocol.rocketmq.grpc.wire.Settings;
import io.mortise.protocol.rocketmq.pop.Holder;
import io.mortise.spi.Registration;
import io.netty.util.concurrent.EventExecutor;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** What the broker keeps of one client on one connection. Used on its loop, but as a checker. */
final class ClientSession implements HalfMessages.Checker {
    /** So many topics of one producer get check-backs. */
    private static final int MOST_TOPICS = 4096;

    private final Services services;
    private final GrpcClient client;
    private final Caller caller;
    private final Holder holder = new Holder();

    /** The topics whose transactions it is asked about, by their full names. */
    private final Map<String, Producing> producing = new HashMap<>();

    private @Nullable Call telemetry;
    private @Nullable Settings settings;
    private long seenNanos;

    /** The registration is null while nobody could be asked. */
    private record Producing(Resource topic, @Nullable Registration registration) {}

    ClientSession(Services services, GrpcClient client, Caller caller) {
        this.services = services;
        this.client = client;
        this.caller = caller;
    }

    @Override
    public Caller caller() {
        return caller;
    }

    GrpcClient client() {
        return client;
    }

    EventExecutor loop() {
        return client.loop();
    }

    Holder holder() {
        return holder;
    }

    /** What it last said of itself. */
    @Nullable Settings settings() {
        return settings;
    }

    void seen(long nanos) {
        seenNanos = nanos;
    }

    long seenNanos() {
        return seenNanos;
    }

    /** The client has sent its settings on this call, and takes commands there. */
    void attach(Call call, Settings said) {
        settings = said;
        telemetry = call;
        call.onEnd(
                () -> {
                    if (call.equals(telemetry)) {
                        detach();
                    }
                });
        List.copyOf(producing.values()).forEach(each -> produces(each.topic));
        said.topics().forEach(this::produces);
    }

    private void detach() {
        telemetry = null;
        producing.replaceAll(
                (_, each) -> {
                    if (each.registration != null) {
                        each.registration.close();
                    }
                    return new Producing(each.topic, null);
                });
    }

    /**
     * It is asked about the transactions of that topic, whose name stands in for a producer group.
     */
    void produces(Resource topic) {
        String name = topic.fullName();
        Producing known = producing.get(name);
        if (known == null ? producing.size() < MOST_TOPICS : known.registration == null) {
            Registration joined =
                    telemetry == null
                            ? null
                            : services.halfMessages()
                                    .join(new GroupId(caller.tenant(), name), this);
            producing.put(name, new Producing(topic, joined));
        }
    }

    @Override
    public void check(HalfMessages.Half half) {
        loop().execute(
                        () -> {
                            Producing asked =
                                    producing.get(
                                            half.message()
                                                    .properties()
                                                    .get(Properties.PRODUCER_GROUP));
                            if (asked != null && telemetry != null && !client.congested()) {
                                String id = Long.toString(half.id());
                                Message message =
                                        GrpcMapping.toClient(
                                                asked.topic,
                                                half.partition(),
                                                half.message(),
                                                () -> id);
                                telemetry.send(
                                        Responses.recoverTransaction(
                                                message,
                                                GrpcMapping.stored(
                                                        half.message(), 0, half.heldMillis()),
                                                id));
                            }
                        });
    }

    /** The client is gone. */
    void end() {
        holder.releaseAll();
        endTelemetry();
    }

    void endTelemetry() {
        if (telemetry != null) {
            telemetry.finish();
        }
    }
}
