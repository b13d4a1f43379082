// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.host;

import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.protocol.amqp.traffic.Flow;
import io.mortise.protocol.amqp.traffic.Traffic.QueueType;
import io.mortise.spi.TenantId;
import io.mortise.spi.queue.Queue;
import io.mortise.spi.queue.QueueSpec;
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
 * A queue that clients declared and this node leads, and who uses it. Its consumers are all here,
 * so that one may be the only one. Any thread.
 *
 * <p>The broker keeps what it was declared as in the queue's attributes.
 */
public final class DeclaredQueue {
    /** The argument that says of which type a queue is. */
    static final String TYPE = "x-queue-type";

    private static final String ARGUMENTS = "amqp.arguments";
    private static final String AUTO_DELETE = "amqp.auto-delete";

    private final Queue queue;
    private final boolean autoDelete;
    private final @Nullable Object owner;
    private final FieldTable arguments;
    private final Clock clock;

    /** Made when somebody asks. */
    private @Nullable CountedMessages arrivals;

    /** Made when something goes to a consumer. */
    private volatile @Nullable Flow flow;

    private volatile QueueSettings settings;
    private volatile long usedNanos;
    private int consumers;
    private boolean exclusive;

    private DeclaredQueue(
            Queue queue,
            boolean autoDelete,
            @Nullable Object owner,
            FieldTable arguments,
            QueueSettings settings,
            Clock clock) {
        this.queue = queue;
        this.autoDelete = autoDelete;
        this.owner = owner;
        this.arguments = arguments;
        this.settings = settings;
        this.clock = clock;
        this.usedNanos = clock.nanoTime();
    }

    /**
     * A queue as a client asks for it.
     *
     * @param owner the connection that alone may use it, or null
     */
    public record Wanted(
            String name,
            boolean durable,
            boolean autoDelete,
            @Nullable Object owner,
            FieldTable arguments) {

        /** The same with a virtual host's default type, if it needs that. */
        public Wanted typed(HostMetadata host) {
            FieldTable typed = host.typed(this);
            return typed.equals(arguments)
                    ? this
                    : new Wanted(name, durable, autoDelete, owner, typed);
        }

        QueueSpec spec(TenantId tenant, QueueSettings settings) {
            Map<String, String> attributes = new HashMap<>();
            if (!arguments.isEmpty()) {
                ByteBuf table = Unpooled.buffer();
                arguments.write(table);
                byte[] bytes = ByteBufUtil.getBytes(table);
                attributes.put(ARGUMENTS, Base64.getEncoder().encodeToString(bytes));
            }
            if (autoDelete) {
                attributes.put(AUTO_DELETE, "true");
            }
            boolean lasting = durable && owner == null;
            return new QueueSpec(
                    tenant, brokersName(name), lasting, settings.options(), attributes);
        }
    }

    /** Makes it of a queue that was just declared. */
    static DeclaredQueue of(Wanted wanted, Queue queue, QueueSettings settings, Clock clock) {
        return new DeclaredQueue(
                queue, wanted.autoDelete(), wanted.owner(), wanted.arguments(), settings, clock);
    }

    /** Makes it of a queue that was there, from before this start or from another protocol. */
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
                clock);
    }

    /** What a queue was declared with. */
    static FieldTable arguments(Queue queue) {
        String kept = queue.spec().attributes().get(ARGUMENTS);
        return kept == null
                ? FieldTable.EMPTY
                : FieldTable.read(Unpooled.wrappedBuffer(Base64.getDecoder().decode(kept)));
    }

    /** Names that begin with {@code $} are the broker's own: those of clients get a mark. */
    static String brokersName(String name) {
        return name.startsWith("$") || name.startsWith("%") ? "%" + name : name;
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

    /** Whether it goes with its last consumer. */
    public boolean autoDelete() {
        return autoDelete;
    }

    /** The connection that alone may use it, or null. */
    public @Nullable Object owner() {
        return owner;
    }

    public FieldTable arguments() {
        return arguments;
    }

    /** Whether it counts how often a message came back, and tells the consumer. */
    public boolean isQuorum() {
        return QueueSettings.isQuorum(arguments);
    }

    /** Whether it is a log, from which consumers take nothing. */
    public boolean isStream() {
        return StreamArguments.isStream(arguments);
    }

    /** Its type: classic, quorum or stream. */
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

    /** The same for those who count. */
    public QueueType flowType() {
        return switch (type()) {
            case STREAMS -> QueueType.STREAM;
            case QUORUM_QUEUES -> QueueType.QUORUM;
            default -> QueueType.CLASSIC;
        };
    }

    /** Counts what goes from it to clients of this node, and has it know that it is used. */
    public Flow flow() {
        used();
        Flow known = flow;
        return known == null ? makeFlow() : known;
    }

    /** The same for those who only look. */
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

    /** What arguments and policies make of it now. */
    public QueueSettings settings() {
        return settings;
    }

    /** It is treated otherwise from now on. */
    void treat(QueueSettings changed) {
        settings = changed;
    }

    /** Completes when the queue has counted every message that was safe before this call. */
    CompletionStage<Void> counted() {
        return arrivals().counted();
    }

    private synchronized CountedMessages arrivals() {
        arrivals = arrivals == null ? new CountedMessages(queue) : arrivals;
        return arrivals;
    }

    /** A client declared it again, or took a message. */
    public void used() {
        usedNanos = clock.nanoTime();
    }

    /** When it was last used, on the clock's nanoseconds. */
    public long usedNanos() {
        return usedNanos;
    }

    synchronized boolean hasConsumers() {
        return consumers > 0;
    }

    /**
     * Counts a consumer in.
     *
     * @param alone it wants to be the only one
     * @return false if it cannot be, or somebody else is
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
     * Counts a consumer out.
     *
     * @return whether it was the last
     */
    public synchronized boolean detach() {
        exclusive = false;
        consumers = Math.max(0, consumers - 1);
        used();
        return consumers == 0;
    }
}
