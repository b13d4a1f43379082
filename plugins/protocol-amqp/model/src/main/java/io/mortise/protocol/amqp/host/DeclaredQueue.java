// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.host;

import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.protocol.amqp.codec.FieldValue;
import io.mortise.protocol.amqp.traffic.Flow;
import io.mortise.protocol.amqp.traffic.Traffic.QueueType;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.queue.Queue;
import io.mortise.spi.queue.QueueFilter;
import io.mortise.spi.queue.QueueSpec;
import io.mortise.spi.queue.Selector;
import io.mortise.spi.runtime.Clock;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;

/**
 * A queue that clients declared and that this node leads, with its usage. All its consumers are on
 * this node, so exclusive consumption can be enforced. Thread-safe.
 *
 * <p>The broker stores the declaration in the queue's attributes.
 */
public final class DeclaredQueue {
    /** The priority of a message without one, in a quorum queue and in a JMS queue. */
    public static final int DEFAULT_PRIORITY = 4;

    private static final int DEFAULT_PRIORITY_LEVEL = 23;

    /** The argument that selects the queue type. */
    static final String TYPE = "x-queue-type";

    /** The argument with the selector that all messages of a queue satisfy. */
    public static final String SELECTOR = "x-mortise-selector";

    private static final String ARGUMENTS = "amqp.arguments";
    private static final String AUTO_DELETE = "amqp.auto-delete";
    private static final String AUTHOR = "amqp.author";

    /** An attribute and not an argument, which a redeclaration would have to repeat. */
    private static final String ARTEMIS = "amqp.artemis";

    private final Queue queue;
    private final @Nullable RouteAuthor author;
    private final boolean autoDelete;
    private final boolean artemis;
    private final @Nullable Object owner;
    private final FieldTable arguments;
    private final Clock clock;

    /** Created on first use. */
    private @Nullable CountedMessages arrivals;

    /** Created on the first delivery to a consumer. */
    private volatile @Nullable Flow flow;

    /** The time of the declaration, or 0 if that was before the plugin's start. */
    private final long createdMillis;

    private volatile QueueSettings settings;
    private volatile long usedNanos;
    private volatile boolean readsPatterns;
    private int consumers;
    private boolean exclusive;

    private DeclaredQueue(
            Queue queue,
            boolean autoDelete,
            @Nullable Object owner,
            FieldTable arguments,
            QueueSettings settings,
            long createdMillis,
            Clock clock) {
        this.queue = queue;
        this.createdMillis = createdMillis;
        this.artemis = isArtemis(queue);
        if (artemis) {
            queue.groupBy(ArtemisQueues.GROUP);
        }
        String storedAuthor = queue.spec().attributes().get(AUTHOR);
        this.author = storedAuthor == null ? null : RouteAuthor.of(storedAuthor);
        this.autoDelete = autoDelete;
        this.owner = owner;
        this.arguments = arguments;
        this.settings = settings;
        this.clock = clock;
        this.usedNanos = clock.nanoTime();
    }

    /**
     * A client's queue declaration.
     *
     * @param owner the connection that owns an exclusive queue, or null
     * @param artemis whether a new queue gets the defaults of {@link ArtemisQueues}
     */
    public record Request(
            String name,
            boolean durable,
            boolean autoDelete,
            @Nullable Object owner,
            FieldTable arguments,
            boolean artemis) {
        public Request(
                String name,
                boolean durable,
                boolean autoDelete,
                @Nullable Object owner,
                FieldTable arguments) {
            this(name, durable, autoDelete, owner, arguments, false);
        }

        /** Returns this declaration with the virtual host's default queue type, if that applies. */
        public Request typed(HostMetadata host) {
            FieldTable typed = host.typed(this);
            return typed.equals(arguments)
                    ? this
                    : new Request(name, durable, autoDelete, owner, typed, artemis);
        }

        QueueSpec spec(
                TenantId tenant,
                QueueSettings settings,
                @Nullable RouteAuthor author,
                int featureLevel) {
            Map<String, String> attributes = new HashMap<>();
            if (author != null) {
                attributes.put(AUTHOR, author.text());
            }
            if (!arguments.isEmpty()) {
                ByteBuf table = Unpooled.buffer();
                arguments.write(table);
                byte[] bytes = ByteBufUtil.getBytes(table);
                attributes.put(ARGUMENTS, Base64.getEncoder().encodeToString(bytes));
            }
            if (autoDelete) {
                attributes.put(AUTO_DELETE, "true");
            }
            if (artemis) {
                attributes.put(ARTEMIS, "true");
            }
            if ((artemis || QueueSettings.isQuorum(arguments))
                    && featureLevel >= DEFAULT_PRIORITY_LEVEL) {
                attributes.put(QueueSpec.DEFAULT_PRIORITY, Integer.toString(DEFAULT_PRIORITY));
            }
            boolean lasting = durable && owner == null;
            return new QueueSpec(
                    tenant, brokersName(name), lasting, settings.options(), attributes);
        }
    }

    /** Wraps a queue that was just declared. */
    static DeclaredQueue of(Request wanted, Queue queue, QueueSettings settings, Clock clock) {
        return new DeclaredQueue(
                queue,
                wanted.autoDelete(),
                wanted.owner(),
                wanted.arguments(),
                settings,
                clock.wallMillis(),
                clock);
    }

    /** Wraps an existing queue, declared before this start or by another protocol. */
    static DeclaredQueue of(
            Queue queue, BiFunction<String, FieldTable, QueueSettings> settings, Clock clock) {
        String name = clientsName(queue.spec().name());
        FieldTable arguments = arguments(queue);
        return new DeclaredQueue(
                queue,
                queue.spec().attributes().containsKey(AUTO_DELETE),
                null,
                arguments,
                settings.apply(name, arguments),
                0,
                clock);
    }

    /** Returns true if a message without a priority has {@link #DEFAULT_PRIORITY} instead of 0. */
    public boolean hasDefaultPriority() {
        return queue.spec().attributes().containsKey(QueueSpec.DEFAULT_PRIORITY);
    }

    static boolean isArtemis(Queue queue) {
        return queue.spec().attributes().containsKey(ARTEMIS);
    }

    /** Returns the arguments with which a queue was declared. */
    static FieldTable arguments(Queue queue) {
        String kept = queue.spec().attributes().get(ARGUMENTS);
        return kept == null
                ? FieldTable.EMPTY
                : FieldTable.read(Unpooled.wrappedBuffer(Base64.getDecoder().decode(kept)));
    }

    /**
     * Escapes a client's queue name, because the broker reserves names that begin with {@code $}.
     */
    static String brokersName(String name) {
        return name.startsWith("$") || name.startsWith("%") ? "%" + name : name;
    }

    /** Returns the filter with which a queue with these validated arguments reads addresses. */
    static QueueFilter filter(FieldTable arguments, AddressFilter addresses) {
        FieldValue selector = arguments.get(SELECTOR);
        return new QueueFilter(
                addresses,
                selector == null ? null : new Selector(String.valueOf(selector.value())));
    }

    /**
     * Returns the filter with which this queue reads addresses. It has the selector that the queue
     * was created with.
     */
    QueueFilter filter(AddressFilter addresses) {
        return filter(arguments, addresses);
    }

    /** See {@link BoundFilters#readsPatterns}. */
    boolean readsPatterns() {
        return readsPatterns;
    }

    void beginReadingPatterns() {
        readsPatterns = true;
    }

    static String clientsName(String name) {
        return name.startsWith("%") ? name.substring(1) : name;
    }

    public String name() {
        return clientsName(queue.spec().name());
    }

    /** The broker's queue. */
    public Queue queue() {
        return queue;
    }

    public boolean durable() {
        return queue.spec().durable();
    }

    /** Returns true if the queue is deleted when its last consumer leaves. */
    public boolean autoDelete() {
        return autoDelete;
    }

    /** Returns the connection that owns this exclusive queue, or null. */
    public @Nullable Object owner() {
        return owner;
    }

    /**
     * Returns the user who has set the dead letter exchange or routing key in the arguments. It is
     * null if they have neither, or if the queue was stored without an author.
     */
    @Nullable RouteAuthor author() {
        return author;
    }

    public FieldTable arguments() {
        return arguments;
    }

    /** Returns true if the queue has the defaults of {@link ArtemisQueues}. */
    public boolean isArtemis() {
        return artemis;
    }

    /**
     * Returns true if the queue was certainly declared after a wall-clock time. That is unknown for
     * a queue from before the plugin's start, whose clock may have been another node's.
     */
    public boolean wasCreatedAfter(long wallMillis) {
        return createdMillis > wallMillis;
    }

    /** Returns true for a quorum queue, which counts requeues and reports them to consumers. */
    public boolean isQuorum() {
        return QueueSettings.isQuorum(arguments);
    }

    /** Returns true for a stream, from which consumers read without removing messages. */
    public boolean isStream() {
        return StreamArguments.isStream(arguments);
    }

    /** Returns the queue type: classic, quorum or stream. */
    public Policy.Target type() {
        return type(arguments);
    }

    /** The type of a queue with these arguments. */
    static Policy.Target type(FieldTable arguments) {
        return StreamArguments.isStream(arguments)
                ? Policy.Target.STREAMS
                : QueueSettings.isQuorum(arguments)
                        ? Policy.Target.QUORUM_QUEUES
                        : Policy.Target.CLASSIC_QUEUES;
    }

    /** Returns the queue type as used in traffic statistics. */
    public QueueType flowType() {
        return switch (type()) {
            case STREAMS -> QueueType.STREAM;
            case QUORUM_QUEUES -> QueueType.QUORUM;
            default -> QueueType.CLASSIC;
        };
    }

    /** Returns the counters of deliveries to this node's clients, and marks the queue as used. */
    public Flow flow() {
        used();
        Flow known = flow;
        return known == null ? makeFlow() : known;
    }

    /** Returns the delivery counters for reading, without marking the queue as used. */
    public Flow flowSoFar() {
        Flow known = flow;
        return known == null ? Flow.NONE : known;
    }

    private synchronized Flow makeFlow() {
        Flow known = flow;
        if (known == null) {
            known = new Flow();
            flow = known;
        }
        return known;
    }

    /** Returns the effective settings from the arguments and policies. */
    public QueueSettings settings() {
        return settings;
    }

    /** Replaces the effective settings. */
    void updateSettings(QueueSettings changed) {
        settings = changed;
    }

    /** Completes when the queue has counted every message that was durable before this call. */
    CompletionStage<Void> counted() {
        return arrivals().counted();
    }

    private synchronized CountedMessages arrivals() {
        arrivals = arrivals == null ? new CountedMessages(queue) : arrivals;
        return arrivals;
    }

    /** Marks the queue as used, for example by a redeclaration or basic.get. */
    public void used() {
        usedNanos = clock.nanoTime();
    }

    /** Returns the time of the last use, on the clock's nanosecond scale. */
    public long usedNanos() {
        return usedNanos;
    }

    public synchronized boolean hasConsumers() {
        return consumers > 0;
    }

    /**
     * Registers a consumer.
     *
     * @param alone whether the consumer is exclusive
     * @return false if an exclusive consumer would have to share the queue
     */
    public synchronized boolean attach(boolean alone) {
        if (exclusive || alone && consumers > 0) {
            return false;
        }
        exclusive = alone;
        consumers++;
        return true;
    }

    /**
     * Unregisters a consumer.
     *
     * @return true if it was the last consumer
     */
    public synchronized boolean detach() {
        exclusive = false;
        consumers = Math.max(0, consumers - 1);
        used();
        return consumers == 0;
    }
}
