// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.grpc;

import io.mortise.protocol.rocketmq.codec.Properties;
import io.mortise.protocol.rocketmq.core.Caller;
import io.mortise.protocol.rocketmq.core.GroupId;
import io.mortise.protocol.rocketmq.core.GrpcMembers;
import io.mortise.protocol.rocketmq.core.HalfMessages;
import io.mortise.protocol.rocketmq.core.Services;
import io.mortise.protocol.rocketmq.grpc.transport.Call;
import io.mortise.protocol.rocketmq.grpc.wire.ClientSettings;
import io.mortise.protocol.rocketmq.grpc.wire.ClientType;
import io.mortise.protocol.rocketmq.grpc.wire.Message;
import io.mortise.protocol.rocketmq.grpc.wire.Resource;
import io.mortise.protocol.rocketmq.grpc.wire.Responses;
import io.mortise.protocol.rocketmq.grpc.wire.StackTraces;
import io.mortise.protocol.rocketmq.pop.LeaseRenewer;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Registration;
import io.netty.util.concurrent.EventExecutor;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * The state of one gRPC client on one connection. Confined to the connection's event loop, except
 * for the transaction checker methods and where a method states otherwise.
 */
final class ClientSession implements HalfMessages.Checker {
    /** The maximum number of topics for which one producer receives transaction checks. */
    private static final int MAX_TOPICS = 4096;

    /** The time that a client has to respond to a telemetry command. */
    private static final long ANSWER_SECONDS = 10;

    private final Services services;
    private final GrpcClient client;
    private final Caller caller;
    private final String clientId;
    private final LeaseRenewer holder = new LeaseRenewer();

    /** The topics for which the client receives transaction checks, by full name. */
    private final Map<String, Producing> producing = new HashMap<>();

    private @Nullable Call telemetry;
    private @Nullable GrpcMember member;
    private Registration consuming = () -> {};
    private volatile long seenNanos;
    private boolean routed;

    /** The result of the latest stack trace command, which {@code nonce} identifies. */
    private CompletableFuture<String> stackTraces = CompletableFuture.completedFuture("");

    private long nonce;

    /**
     * A topic that the client produces to. The registration is null while the client has no
     * telemetry stream.
     */
    private record Producing(Resource topic, @Nullable Registration registration) {}

    ClientSession(Services services, GrpcClient client, Caller caller, String clientId) {
        this.services = services;
        this.client = client;
        this.caller = caller;
        this.clientId = clientId;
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

    LeaseRenewer holder() {
        return holder;
    }

    /** Returns the client's latest settings, or null if none are known. */
    @Nullable ClientSettings settings() {
        return member == null ? null : member.settings();
    }

    /** Notes that the client got a route for a topic that does not exist yet. */
    void routedInAdvance() {
        routed = true;
    }

    /**
     * Returns true if the client may hold a route to a topic that does not exist yet, possibly from
     * an earlier connection.
     */
    boolean expectsTopics() {
        return routed || member != null;
    }

    void seen(long nanos) {
        seenNanos = nanos;
    }

    long seenNanos() {
        return seenNanos;
    }

    /** Returns when the client was last seen, in milliseconds since the epoch. Thread-safe. */
    long seenMillis() {
        return services.clock().wallMillis()
                - TimeUnit.NANOSECONDS.toMillis(services.clock().nanoTime() - seenNanos);
    }

    /**
     * Applies the client's settings and uses the call that carried them as the telemetry stream for
     * commands.
     */
    void attach(Call call, ClientSettings said) {
        describe(said);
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

    /** Updates the settings with which administration tools list the client. */
    void describe(ClientSettings said) {
        long since = member == null ? services.clock().wallMillis() : member.sinceMillis();
        member = new GrpcMember(this, clientId, said, since);
        Registration before = consuming;
        consuming =
                said.type() == ClientType.PRODUCER
                        ? () -> {}
                        : services.grpcMembers().consuming(group(said.group()), member);
        before.close();
    }

    ResourceNames names() {
        return new ResourceNames(services, caller.tenant());
    }

    private GroupId group(Resource name) {
        return new GroupId(caller.tenant(), names().group(name));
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
     * Registers the client for the topic's transaction checks. The topic name serves as the
     * producer group.
     */
    void produces(Resource topic) {
        String name = names().topic(topic);
        Producing known = producing.get(name);
        if (known == null ? producing.size() < MAX_TOPICS : known.registration == null) {
            producing.put(name, new Producing(topic, join(new GroupId(caller.tenant(), name))));
        }
    }

    private @Nullable Registration join(GroupId group) {
        if (telemetry == null || member == null) {
            return null;
        }
        Registration checked = services.halfMessages().join(group, this);
        Registration listed = services.grpcMembers().producing(group, member);
        return () -> {
            checked.close();
            listed.close();
        };
    }

    /**
     * Implements {@link GrpcMembers.Member#stackTraces}. Concurrent callers share one result.
     * Thread-safe.
     */
    CompletionStage<String> stackTraces() {
        return CompletableFuture.supplyAsync(this::askForStackTraces, loop())
                .thenCompose(answer -> answer);
    }

    private CompletionStage<String> askForStackTraces() {
        if (stackTraces.isDone()) {
            var answer = new CompletableFuture<String>();
            stackTraces = answer;
            var timeout =
                    loop().schedule(
                                    () -> answer.completeExceptionally(silent()),
                                    ANSWER_SECONDS,
                                    TimeUnit.SECONDS);
            var _ = answer.thenRun(() -> timeout.cancel(false));
            if (telemetry != null) {
                telemetry.send(StackTraces.command(Long.toString(++nonce)));
            }
        }
        return stackTraces;
    }

    private RefusedException silent() {
        return new RefusedException(
                Reason.BUSY, "the client '" + clientId + "' did not send its stack traces");
    }

    void onStackTraces(StackTraces answer) {
        if (answer.nonce().equals(Long.toString(nonce))) {
            stackTraces.complete(answer.text());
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

    /**
     * Releases the state of a client that has left. The telemetry stream stays open, because
     * clients treat its end as an error.
     */
    void end() {
        consuming.close();
        holder.releaseAll();
        detach();
    }

    void endTelemetry() {
        if (telemetry != null) {
            telemetry.finish();
        }
    }
}
