// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.handler;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.protocol.amqp.codec.BasicProperties;
import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.protocol.amqp.codec.FieldValue;
import io.mortise.protocol.amqp.codec.LongString;
import io.mortise.protocol.amqp.codec.frame.Frames;
import io.mortise.protocol.amqp.codec.frame.Generator;
import io.mortise.protocol.amqp.codec.frame.PayloadDecoder.ContentHeader;
import io.mortise.protocol.amqp.codec.method.BasicAck;
import io.mortise.protocol.amqp.codec.method.BasicCancel;
import io.mortise.protocol.amqp.codec.method.BasicCancelOk;
import io.mortise.protocol.amqp.codec.method.BasicConsume;
import io.mortise.protocol.amqp.codec.method.BasicConsumeOk;
import io.mortise.protocol.amqp.codec.method.BasicDeliver;
import io.mortise.protocol.amqp.codec.method.BasicGet;
import io.mortise.protocol.amqp.codec.method.BasicGetEmpty;
import io.mortise.protocol.amqp.codec.method.BasicGetOk;
import io.mortise.protocol.amqp.codec.method.BasicNack;
import io.mortise.protocol.amqp.codec.method.BasicPublish;
import io.mortise.protocol.amqp.codec.method.BasicQos;
import io.mortise.protocol.amqp.codec.method.BasicReject;
import io.mortise.protocol.amqp.codec.method.BasicReturn;
import io.mortise.protocol.amqp.codec.method.ChannelClose;
import io.mortise.protocol.amqp.codec.method.ChannelCloseOk;
import io.mortise.protocol.amqp.codec.method.ChannelOpen;
import io.mortise.protocol.amqp.codec.method.ConfirmSelect;
import io.mortise.protocol.amqp.codec.method.ConfirmSelectOk;
import io.mortise.protocol.amqp.codec.method.ConnectionClose;
import io.mortise.protocol.amqp.codec.method.ConnectionOpen;
import io.mortise.protocol.amqp.codec.method.ConnectionOpenOk;
import io.mortise.protocol.amqp.codec.method.ConnectionStart;
import io.mortise.protocol.amqp.codec.method.ConnectionStartOk;
import io.mortise.protocol.amqp.codec.method.ConnectionTune;
import io.mortise.protocol.amqp.codec.method.ConnectionTuneOk;
import io.mortise.protocol.amqp.codec.method.ExchangeDeclare;
import io.mortise.protocol.amqp.codec.method.ExchangeDeclareOk;
import io.mortise.protocol.amqp.codec.method.Method;
import io.mortise.protocol.amqp.codec.method.QueueBind;
import io.mortise.protocol.amqp.codec.method.QueueBindOk;
import io.mortise.protocol.amqp.codec.method.QueueDeclare;
import io.mortise.protocol.amqp.codec.method.QueueDeclareOk;
import io.mortise.protocol.amqp.codec.method.TxCommit;
import io.mortise.protocol.amqp.codec.method.TxCommitOk;
import io.mortise.protocol.amqp.codec.method.TxRollback;
import io.mortise.protocol.amqp.codec.method.TxSelect;
import io.mortise.protocol.amqp.host.VirtualHosts;
import io.mortise.protocol.amqp.session.AmqpSettings;
import io.mortise.protocol.amqp.session.ConnectionLoop;
import io.mortise.protocol.amqp.session.Counters;
import io.mortise.protocol.amqp.session.Limits;
import io.mortise.protocol.amqp.session.ReceivedFrames;
import io.mortise.protocol.amqp.session.TestConnection;
import io.mortise.protocol.amqp.session.Usage;
import io.mortise.protocol.amqp.traffic.Traffic;
import io.mortise.spi.runtime.MemoryBudget;
import io.mortise.spi.testing.MemoryBroker;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** What a client sends and gets, frame by frame, from a broker in memory. */
class ProtocolTest {
    private static final AmqpSettings SETTINGS =
            new AmqpSettings(1 << 20, 131_072, 3, 60, 10, 0, -1, -1, -1);

    private MemoryBroker broker = new MemoryBroker();
    private final ReceivedFrames frames = new ReceivedFrames();
    private EmbeddedChannel socket = connect();

    private EmbeddedChannel connect() {
        Traffic traffic = new Traffic();
        EmbeddedChannel made = new EmbeddedChannel();
        made.config().setAllocator(new UnpooledByteBufAllocator(false, true));
        ConnectionLoop loop =
                new ConnectionLoop(
                        made.eventLoop(),
                        Counters.in(broker.metrics()),
                        new Usage(
                                SETTINGS, new Limits(broker.definitions()), MemoryBudget.UNLIMITED),
                        broker.clock(),
                        traffic);
        VirtualHosts hosts = new VirtualHosts(broker, traffic);
        LoopHandlers handlers =
                new LoopHandlers(loop, SETTINGS, broker, hosts, broker.clock(), broker.random());
        made.pipeline().addLast(new AmqpChannelHandler(handlers, new TestConnection(made)));
        return made;
    }

    private List<Object> send(ByteBuf bytes) {
        socket.writeInbound(bytes);
        while (broker.scheduler().runReady() > 0) { // dead letters go their own way
            socket.runPendingTasks();
        }
        return frames.read(socket);
    }

    private List<Object> send(int channel, Method method) {
        ByteBuf out = Unpooled.buffer();
        Frames.writeMethod(channel, method, out);
        return send(out);
    }

    private List<Object> publish(String exchange, String key, boolean mandatory) {
        ByteBuf out = Unpooled.buffer();
        Frames.writeMethod(1, new BasicPublish(0, exchange, key, mandatory, false), out);
        Frames.writeHeader(1, 5, BasicProperties.NONE.asBuffer(), out);
        Frames.writeBodyStart(1, 5, out);
        Frames.writeEnd(out.writeBytes("hello".getBytes(UTF_8)));
        return send(out);
    }

    @BeforeEach
    void open() {
        ByteBuf header =
                Unpooled.copiedBuffer("AMQP", US_ASCII).writeBytes(new byte[] {0, 0, 9, 1});
        assertThat(send(header)).hasExactlyElementsOfTypes(ConnectionStart.class);
        LongString login = LongString.of("\0ann\0secret");
        assertThat(send(0, new ConnectionStartOk(FieldTable.EMPTY, "PLAIN", login, "en_US")))
                .containsExactly(new ConnectionTune(3, 131_072, 60));
        send(0, new ConnectionTuneOk(3, 131_072, 0));
        assertThat(send(0, new ConnectionOpen("/", "", false)))
                .containsExactly(new ConnectionOpenOk(""));
        send(1, new ChannelOpen(""));
        FieldTable none = FieldTable.EMPTY;
        assertThat(send(1, new QueueDeclare(0, "q", false, true, false, false, false, none)))
                .containsExactly(new QueueDeclareOk("q", 0, 0));
        assertThat(
                        send(
                                1,
                                new ExchangeDeclare(
                                        0, "x", "topic", false, true, false, false, false, none)))
                .containsExactly(new ExchangeDeclareOk());
        assertThat(send(1, new QueueBind(0, "q", "x", "a.#", false, none)))
                .containsExactly(new QueueBindOk());
    }

    private void connectWhileStarting() {
        broker.starting(true);
        socket = connect();
        socket.freezeTime();
        send(Unpooled.copiedBuffer("AMQP", US_ASCII).writeBytes(new byte[] {0, 0, 9, 1}));
        LongString login = LongString.of("\0ann\0secret");
        send(0, new ConnectionStartOk(FieldTable.EMPTY, "PLAIN", login, "en_US"));
        send(0, new ConnectionTuneOk(3, 131_072, 0));
        assertThat(send(0, new ConnectionOpen("/", "", false))).isEmpty();
    }

    private List<Object> afterSeconds(int seconds) {
        for (int i = 0; i < 10 * seconds; i++) {
            socket.advanceTimeBy(100, TimeUnit.MILLISECONDS);
            socket.runPendingTasks();
        }
        return frames.read(socket);
    }

    @Test
    void aClientWaitsForABrokerThatIsStarting() {
        connectWhileStarting();
        assertThat(afterSeconds(30)).isEmpty();
        broker.starting(false);
        assertThat(afterSeconds(1)).containsExactly(new ConnectionOpenOk(""));
        assertThat(send(1, new ChannelOpen(""))).hasSize(1);

        connectWhileStarting();
        assertThat(afterSeconds(61))
                .singleElement()
                .isInstanceOfSatisfying(
                        ConnectionClose.class, it -> assertThat(it.replyCode()).isEqualTo(320));
    }

    @Test
    void aMessageIsConfirmedWhetherItHasAQueueOrNot() {
        assertThat(publish("x", "a.b", true)).isEmpty();
        assertThat(send(1, new ConfirmSelect(false))).containsExactly(new ConfirmSelectOk());
        assertThat(publish("x", "a.b", true)).containsExactly(new BasicAck(1, false));
        assertThat(publish("x", "b", false)).containsExactly(new BasicAck(2, false));
        assertThat(publish("x", "b", true))
                .containsExactly(
                        new BasicReturn(312, "NO_ROUTE", "x", "b"),
                        new ContentHeader(60, 5, BasicProperties.NONE),
                        5,
                        new BasicAck(3, false));
        assertThat(publish("", "q", true)).containsExactly(new BasicAck(4, false));
        assertThat(broker.published())
                .containsExactly("amq.exchange.x/a/b", "amq.exchange.x/a/b", "amq.default/q");
    }

    @Test
    void aTransactionPublishesWhenItIsCommitted() {
        send(1, new TxSelect());
        publish("x", "a", false);
        send(1, new TxRollback());
        publish("x", "a.b", false);
        publish("", "q", false);
        assertThat(broker.published()).isEmpty();
        assertThat(send(1, new TxCommit())).containsExactly(new TxCommitOk());
        assertThat(broker.published()).containsExactly("amq.exchange.x/a/b", "amq.default/q");
        assertThat(send(1, new ConfirmSelect(false)))
                .containsExactly(
                        new ChannelClose(
                                406,
                                "PRECONDITION_FAILED - cannot switch from tx to confirm mode",
                                85,
                                10));
    }

    private static final ContentHeader HEADER = new ContentHeader(60, 5, BasicProperties.NONE);

    private List<Object> consume(String tag) {
        return send(1, new BasicConsume(0, "q", tag, false, false, false, false, FieldTable.EMPTY));
    }

    @Test
    void aConsumerGetsWhatItsQueueHasUntilItIsCancelled() {
        publish("x", "a.b", false);
        assertThat(consume("c"))
                .containsExactly(
                        new BasicConsumeOk("c"),
                        new BasicDeliver("c", 1, false, "x", "a.b"),
                        HEADER,
                        5);
        assertThat(publish("", "q", false))
                .containsExactly(new BasicDeliver("c", 2, false, "", "q"), HEADER, 5);
        assertThat(send(1, new BasicNack(1, false, true)))
                .containsExactly(new BasicDeliver("c", 3, true, "x", "a.b"), HEADER, 5);
        assertThat(send(1, new BasicCancel("c", false))).containsExactly(new BasicCancelOk("c"));
        assertThat(publish("", "q", false)).isEmpty();
        assertThat(send(1, new BasicAck(0, true))).isEmpty();
        assertThat(send(1, new BasicGet(0, "q", true)))
                .containsExactly(new BasicGetOk(4, false, "", "q", 0), HEADER, 5);
        assertThat(send(1, new BasicGet(0, "q", true))).containsExactly(new BasicGetEmpty(""));
    }

    @Test
    void aPrefetchIsHowManyAConsumerHasAtOnce() {
        for (int i = 0; i < 3; i++) {
            publish("", "q", false);
        }
        send(1, new BasicQos(0, 2, false));
        assertThat(consume("c")).filteredOn(BasicDeliver.class::isInstance).hasSize(2);
        assertThat(send(1, new BasicAck(2, false)))
                .containsExactly(new BasicDeliver("c", 3, false, "", "q"), HEADER, 5);
        send(1, new ChannelClose(200, "", 0, 0));
        send(1, new ChannelOpen(""));
        assertThat(consume("d"))
                .filteredOn(BasicDeliver.class::isInstance)
                .containsExactly(
                        new BasicDeliver("d", 1, true, "", "q"),
                        new BasicDeliver("d", 2, true, "", "q"));
    }

    @Test
    void whatIsRejectedIsADeadLetterWithTheNextCall() {
        FieldTable arguments =
                FieldTable.of(
                        Map.of("x-dead-letter-exchange", "", "x-dead-letter-routing-key", "q"));
        send(1, new QueueDeclare(0, "first", false, true, false, false, false, arguments));
        publish("", "first", false);
        send(1, new BasicGet(0, "first", false));
        send(1, new BasicReject(1, false));
        List<Object> letter = send(1, new BasicGet(0, "q", true));
        assertThat(letter).hasSize(3).contains(new BasicGetOk(2, false, "", "q", 0));
        FieldTable headers = ((ContentHeader) letter.get(1)).properties().headers();
        assertThat(headers.values()).containsKey("x-death");
        assertThat(headers.get("x-first-death-queue")).isEqualTo(new FieldValue('S', "first"));
    }

    @Test
    void anErrorEndsItsChannelAlone() {
        assertThat(publish("nowhere", "a", false))
                .containsExactly(
                        new ChannelClose(
                                404, "NOT_FOUND - no exchange 'nowhere' in vhost '/'", 60, 40));
        assertThat(publish("x", "a", false)).isEmpty(); // sent before the client knew
        assertThat(broker.published()).isEmpty();
        send(1, new ChannelCloseOk());
        send(1, new ChannelOpen(""));
        publish("x", "a", false);
        assertThat(broker.published()).containsExactly("amq.exchange.x/a");
    }

    /** Names that are there half of the time, so that methods find something to do. */
    private static Method known(Method method, Random random) {
        Class<?> type = method.getClass();
        RecordComponent[] components = type.getRecordComponents();
        Class<?>[] types = new Class<?>[components.length];
        Object[] values = new Object[components.length];
        try {
            for (int i = 0; i < values.length; i++) {
                types[i] = components[i].getType();
                values[i] = components[i].getAccessor().invoke(method);
                if (random.nextInt(4) == 0) {
                    continue;
                }
                switch (components[i].getName()) {
                    case "queue", "routingKey" -> values[i] = "q";
                    case "exchange", "source", "destination" ->
                            values[i] = List.of("x", "amq.fanout", "").get(random.nextInt(3));
                    case "type" -> values[i] = "fanout";
                    case "consumerTag" -> values[i] = "c";
                    case "deliveryTag" -> values[i] = (long) random.nextInt(4);
                    case "prefetchSize" -> values[i] = 0L;
                    case "prefetchCount" -> values[i] = random.nextInt(4);
                    case "arguments" -> values[i] = FieldTable.EMPTY;
                    case "passive", "immediate", "noWait" -> values[i] = false;
                    default -> {}
                }
            }
            return (Method) type.getConstructor(types).newInstance(values);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(type.toString(), e);
        }
    }

    /** What the broker says, and what would end the connection at once. */
    private static boolean isOfClients(Method method) {
        String name = method.wireName();
        return method.code() >>> 16 != 10
                && !name.endsWith("-ok")
                && !List.of("basic.deliver", "basic.return", "basic.get-empty").contains(name);
    }

    /** Clients have bugs: whatever they send is done or refused in words, and never a failure. */
    @Test
    void anyMethodsInAnyOrderAreDoneOrRefused() {
        Set<Class<?>> answered = new HashSet<>();
        for (long seed = 0; seed < 300; seed++) {
            Random random = new Random(seed);
            Generator generator = new Generator(seed);
            broker = new MemoryBroker();
            socket = connect();
            open();
            List<Object> said = new ArrayList<>();
            for (int i = 0; i < 60; i++) {
                Method method = known(generator.method(), random);
                if (!isOfClients(method)) {
                    continue;
                }
                said.add(method);
                List<Object> answers = new ArrayList<>(send(1, method));
                if (method.hasContent()) {
                    boolean plain = random.nextInt(4) > 0;
                    BasicProperties with = plain ? BasicProperties.NONE : generator.properties();
                    ByteBuf out = Unpooled.buffer();
                    Frames.writeHeader(1, 0, with.asBuffer(), out);
                    answers.addAll(send(out));
                }
                assertThat(broker.metrics().count("mortise_amqp_failures_total"))
                        .as("seed %d: %s", seed, said)
                        .isZero();
                answers.forEach(it -> answered.add(it.getClass()));
                if (answers.stream().anyMatch(ConnectionClose.class::isInstance)) {
                    break;
                } else if (answers.stream().anyMatch(ChannelClose.class::isInstance)) {
                    send(1, new ChannelCloseOk());
                    send(1, new ChannelOpen(""));
                }
            }
        }
        assertThat(answered)
                .contains(
                        BasicDeliver.class, BasicGetOk.class, BasicReturn.class, TxCommitOk.class);
    }

    @Test
    void whoBreaksTheOrderOfFramesIsOut() {
        ByteBuf out = Unpooled.buffer();
        Frames.writeMethod(1, new BasicPublish(0, "x", "a", false, false), out);
        Frames.writeBodyStart(1, 1, out);
        Frames.writeEnd(out.writeByte(7));
        assertThat(send(out))
                .singleElement()
                .isInstanceOfSatisfying(
                        ConnectionClose.class, it -> assertThat(it.replyCode()).isEqualTo(505));
    }
}
