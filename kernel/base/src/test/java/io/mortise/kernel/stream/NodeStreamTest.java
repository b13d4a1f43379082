// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.buffer.UnpooledHeapByteBuf;
import io.netty.channel.embedded.EmbeddedChannel;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

class NodeStreamTest {
    private final Random random = new Random(1);
    private boolean leading = true;

    private static Encoded read(ByteBuf body) {
        return new Encoded(Op.READ, body);
    }

    /** Two connected streams, whose bytes arrive in pieces of random sizes. */
    private final class Pair {
        final EmbeddedChannel near = new EmbeddedChannel();
        final EmbeddedChannel far = new EmbeddedChannel();
        final NodeStream node = new NodeStream(near, () -> true);
        final NodeStream active = new NodeStream(far, () -> leading);

        void exchange() {
            carry(near, far);
            carry(far, near);
        }

        private void carry(EmbeddedChannel from, EmbeddedChannel to) {
            from.runPendingTasks();
            for (ByteBuf bytes = from.readOutbound(); bytes != null; bytes = from.readOutbound()) {
                while (bytes.isReadable()) {
                    to.writeInbound(
                            bytes.readRetainedSlice(1 + random.nextInt(bytes.readableBytes())));
                }
                bytes.release();
            }
        }
    }

    @Test
    void bodiesOfAllSizesArriveWhole() {
        var pair = new Pair();
        pair.active.on(Op.READ, NodeStreamTest::read, (body, reply) -> reply.send(body));
        List<ByteBuf> bodies = new ArrayList<>();
        for (int size : new int[] {0, 1, 65_500, 0, 65_527, 65_528, 1 << 20, 0}) {
            byte[] bytes = new byte[size];
            random.nextBytes(bytes);
            bodies.add(Unpooled.wrappedBuffer(bytes));
        }
        var responses = bodies.stream().map(it -> pair.node.call(read(it))).toList();
        pair.exchange();
        assertThat(responses).map(CompletableFuture::resultNow).isEqualTo(bodies);
    }

    @Test
    void aFrameArrivesWholeIfAnotherIsFlushedWhileItIsQueued() {
        var pair = new Pair();
        List<Integer> sizes = new ArrayList<>();
        pair.active.on(
                Op.READ, NodeStreamTest::read, (it, _) -> sizes.add(it.bytes().readableBytes()));
        var interrupting =
                new UnpooledHeapByteBuf(UnpooledByteBufAllocator.DEFAULT, 100, 100) {
                    private boolean interrupted;

                    /** Does what another sender and the event loop may do at this moment. */
                    @Override
                    public int readableBytes() {
                        if (!interrupted) {
                            interrupted = true;
                            pair.node.send(read(Unpooled.copyLong(0)));
                            pair.near.runPendingTasks();
                        }
                        return super.readableBytes();
                    }
                };

        pair.node.send(read(interrupting.writerIndex(100)));
        pair.exchange();

        assertThat(sizes).containsExactlyInAnyOrder(8, 100);
    }

    @Test
    void aDeposedNodeClosesInsteadOfRefusing() {
        var pair = new Pair();
        pair.active.on(
                Signal.SYNC,
                reply -> {
                    leading = false;
                    reply.complete(new Refusal(Reason.NOT_LEADER, "deposed"));
                });
        var response = pair.node.call(Signal.SYNC);
        pair.exchange();
        assertThat(response).isNotDone();
        assertThat(pair.active.isClosed()).isTrue();
    }

    @Test
    void aNodeThatDoesNotReadIsClosed() {
        var pair = new Pair();
        pair.far.unsafe().outboundBuffer().setUserDefinedWritability(1, false);
        ByteBuf megabyte = Unpooled.wrappedBuffer(new byte[1 << 20]);
        for (int i = 1; i <= 140; i++) {
            pair.active.send(read(megabyte));
            pair.far.runPendingTasks();
            assertThat(pair.active.isCongested()).isEqualTo(i >= 4);
            assertThat(pair.active.isClosed()).isEqualTo(i > 128);
        }
    }

    @Test
    void aLaneLimitsItsRequestsAndRepeatsThemInOrder() {
        var uplink = new Uplink(Runnable::run);
        Uplink.Lane lane = uplink.lane(2);
        var responses =
                IntStream.range(0, 3).mapToObj(i -> lane.call(read(Unpooled.copyInt(i)))).toList();
        List<Integer> seen = new ArrayList<>();
        for (var pair : List.of(new Pair(), new Pair())) {
            pair.active.on(
                    Op.READ, NodeStreamTest::read, (it, _) -> seen.add(it.bytes().readInt()));
            uplink.use(pair.node);
            pair.exchange();
            pair.node.close();
        }
        assertThat(seen).containsExactly(0, 1, 0, 1);
        assertThat(responses).noneMatch(CompletableFuture::isDone);
        uplink.fail(new Refusal(Reason.NOT_READY, "cut off"));
        assertThat(responses).allMatch(CompletableFuture::isCompletedExceptionally);
    }
}
