// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.ingest;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.ingest.IngestFrames.Append;
import io.mortise.kernel.ingest.IngestFrames.Client;
import io.mortise.kernel.ingest.IngestFrames.Entry;
import io.mortise.kernel.ingest.IngestFrames.Group;
import io.mortise.kernel.ingest.IngestFrames.StoreProbe;
import io.mortise.kernel.record.BatchStub;
import io.mortise.kernel.record.PackId;
import io.mortise.kernel.stream.Body;
import io.mortise.spi.TopicId;
import io.mortise.spi.security.Principal;
import io.mortise.spi.testing.TestBatches;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.UUID;

/** The frames with which a broker node appends. */
class IngestFramesTest {
    private static final PartitionKey PARTITION = new PartitionKey(new TopicId(new UUID(1, 2)), 3);
    private static final PackId PACK = new PackId(4, 5, 6);

    private static ByteBuf encode(Body body) {
        ByteBuf out = Unpooled.buffer();
        body.write(out);
        return out;
    }

    private static ByteBuf batch() {
        return Unpooled.wrappedBuffer(TestBatches.batch(0, 0, 1, 100, 0, 1));
    }

    @Test
    void anAppendKeepsItsClientsAndTheOrderOfItsBatches() {
        var client =
                new Client(
                        7,
                        "kafka",
                        Principal.ANONYMOUS,
                        "10.0.0.1",
                        true,
                        Unpooled.copiedBuffer("guard", UTF_8));
        var entries = List.of(new Entry(PARTITION, 0, batch()), new Entry(PARTITION, 2, batch()));
        var append =
                new Append(
                        1, 8, List.of(new Group(client, 0, entries), new Group(null, 3, entries)));
        ByteBuf bytes = encode(append);

        assertThat(Append.read(bytes)).isEqualTo(append);
        assertThat(bytes.isReadable()).isFalse();
        assertThat(append.pack()).isNull();
    }

    @Test
    void anAppendFindsItsPackBehindInlineBatches() {
        ByteBuf stub = BatchStub.create(batch(), PACK, new byte[batch().readableBytes()], 0);
        var inline = new Group(null, 0, List.of(new Entry(PARTITION, 0, batch())));
        var packed = new Group(null, 0, List.of(new Entry(PARTITION, 0, stub)));

        assertThat(Append.read(encode(new Append(2, 0, List.of(inline, packed)))).pack())
                .isEqualTo(PACK);
    }

    /** Nodes of different releases exchange these bytes. */
    @Test
    void aProbeHasItsReleasedLayout() {
        assertThat(ByteBufUtil.hexDump(encode(new StoreProbe(PACK, 7))))
                .isEqualTo(
                        "00000004" + "0000000000000005" + "0000000000000006" + "0000000000000007");
    }
}
